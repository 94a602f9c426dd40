---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
docker_log_max_size: docker_log_size
docker_log_max_files: [1, 10000]
docker_subnet_size: [8, 30]
docker_daemon_options.data-root: path
