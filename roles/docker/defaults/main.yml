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
docker_engine: auto
docker_ce_url: https://download.docker.com/linux
docker_ce_key_checksum: sha256:1500c1f56fa9e26b9b8f42452a553675796ade0807cdce11975eb98170b3a570
