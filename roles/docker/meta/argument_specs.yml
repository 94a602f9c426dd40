---
argument_specs:
  main:
    short_description: Install and configure the Docker engine
    description:
      - Installs the distribution's engine and Compose plugin, held at their version, with the platform's settings, and trust in and a login
        for the image registry.
      - After the first run, an engine that runs containers is never restarted. Settings that need it wait, the run says so, and the file
        C(/run/platform-docker-restart-pending) and the fact C(ansible_local.platform.docker_restart_pending) tell it to C(playbooks/maintenance.yml).
      - Supports check mode and diff mode, also on a bare host.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      docker_packages:
        type: list
        elements: str
        default: []
        description: Further packages to install and hold with the engine.
      docker_log_max_size:
        type: str
        default: 20m
        description: Size from which a container's log file is rotated, with a suffix k, m or g.
      docker_log_max_files:
        type: int
        default: 5
        description: Log files kept of each container.
      docker_subnet_size:
        type: int
        default: 24
        description: Prefix length of each bridge network taken from C(platform_container_networks).
      docker_shutdown_timeout:
        type: int
        default: 120
        description: Seconds that containers have at most to stop when the machine goes down. Each gets its own stop signal and time.
      docker_open_files:
        type: int
        default: 1048576
        description: Limit of open files of the engine and of each container. Not set if the host is itself a container.
      docker_daemon_options:
        type: dict
        default: {}
        description: Further settings of C(/etc/docker/daemon.json); they win over those of the role.
      docker_registry_logins:
        type: dict
        no_log: true
        default: {}
        description: Logins at further registries, by C(host[:port]), such as C(docker.io); each has C(username) and C(password).
      docker_credential_helpers:
        type: dict
        default: {}
        description: >-
          Credential helpers by C(host[:port]), for registries whose tokens expire. For Amazon ECR the value is C(ecr-login), and O(docker_packages) needs
          C(amazon-ecr-credential-helper). On the hosts a helper replaces the login for the same registry. The controller resolves the tags of
          applications with the login, or else needs the helper too.
      docker_engine:
        type: str
        choices: [auto, distribution, ce]
        default: auto
        description: >-
          Whose packages are installed. V(ce) is Docker's own docker-ce. V(auto) keeps the engine that a host has, and
          otherwise installs the distribution's. With the other values, a host that has the other engine is refused.
      docker_ce_url:
        type: str
        default: https://download.docker.com/linux
        description: Docker's package repository or a mirror, without the distribution's name.
      docker_ce_key_checksum:
        type: str
        default: sha256:1500c1f56fa9e26b9b8f42452a553675796ade0807cdce11975eb98170b3a570
        description: Checksum of the repository's signing key. Another key is refused.
