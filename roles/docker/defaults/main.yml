---
# Each variable is documented in meta/argument_specs.yml.
docker_packages: []
docker_log_max_size: 20m
docker_log_max_files: 5
docker_subnet_size: 24
docker_shutdown_timeout: 120
docker_open_files: 1048576
docker_daemon_options: {}
docker_registry_logins: {}
docker_credential_helpers: {}
