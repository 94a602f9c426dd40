---
- name: Find out which engine the host has
  ansible.builtin.include_tasks: find.yml
  when: __host_ahead is not defined

# A host with docker-ce keeps its own entry. apt refuses a second one that names another key file.
- name: Add Docker's own package repository
  ansible.builtin.include_tasks: ce.yml
  when: docker_engine == 'ce' and 'docker-ce' not in __docker_present

# Before the packages: an engine that starts for the first time starts with these settings and inside the platform's networks.
- name: Write the engine's configuration
  novacorrente.platform.files:
    modes:
      root/.docker/config.json: "0600"
      usr/local/lib/platform/docker-apply: "0755"
      usr/local/lib/platform/docker-bridges: "0755"
    program: halt
    directories:
      - path: /root/.docker
        mode: "0700"
    extra_files: "{{ __docker_trust if platform_registry and __docker_ca_file is file else [] }}"
    absent: "{{ [] if __platform_registries else ['/etc/docker/platform-registries.json'] }}"
    validate:
      etc/docker/daemon.json: [/bin/sh, -c, 'command -v dockerd >/dev/null || exit 0; exec dockerd --validate --config-file="$0"', "%s"]
    reactions:
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      # With containers running, the limit waits for the next start of containerd. An upgrade of its package is one.
      - paths: [/containerd\.service\.d/]
        command: [/bin/sh, -c, 'if systemctl --quiet is-active $0 && ! pgrep containerd-shim; then systemctl restart $0; fi', containerd.service]
      - paths: ['^/etc/docker/daemon\.json$']
        command: [/usr/local/lib/platform/docker-apply]
      - paths: [/docker-bridges$]
        command: [/usr/local/lib/platform/docker-bridges]
        # An engine that runs is not restarted for it, and somebody may have flushed the chain by hand.
        holds: [/usr/local/lib/platform/docker-bridges, check]
  register: __docker_files

- name: Install the program that sends pulls to a standby registry
  novacorrente.platform.files:
    name: registry-route
    # The program has no templates.
    tree: registry-route
    program: registry_route
  when: __platform_registries | length > 0

- name: Install the engine
  novacorrente.platform._packages:
    names: "{{ __docker_missing }}"
  when:
    - __docker_missing | length > 0
    - not __docker_without_repository

- name: Keep the engine running
  novacorrente.platform.files:
    name: docker-running
    tree: none
    reactions:
      - paths: []
        command: "{{ __platform_start + ['docker.service'] }}"
        holds: "{{ __platform_are_running + ['docker.service'] }}"
  register: __docker_started

- name: Look whether the engine must be restarted
  ansible.builtin.stat:
    path: /run/platform-docker-restart-pending
  register: __docker_pending
  when: __docker_took_settings and __docker_started is not changed

- name: Report a pending restart of the engine
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ inventory_hostname }} runs containers under an engine that has not taken all of /etc/docker/daemon.json. Its restart is pending
      (/run/platform-docker-restart-pending); playbooks/maintenance.yml makes it.
  when: __docker_local.docker_restart_pending | default(false) or __docker_pending.stat.exists | default(false)
