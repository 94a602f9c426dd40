---
- name: Prepare the installation of packages
  ansible.builtin.include_tasks: sources.yml
  when: __host_ahead is not defined

- name: Install the packages
  novacorrente.platform._packages:
    names: "{{ __host_packages }}"
    cache_valid_time: "{{ host_apt_cache_hours | int * 3600 }}"
  when: __host_packages | difference(__host_local.packages | default([])) | length > 0

# Also where the last person has been removed. It comes first, so that a name that is refused never gets into AllowUsers.
- name: Manage people
  ansible.builtin.include_tasks: people.yml
  when: platform_people | length > 0 or 'platform_people' in ansible_facts.ansible_local

- name: Install clients that do not depend on the distribution
  ansible.builtin.include_tasks: clients.yml
  when: host_pinned_clients | bool

- name: Write the host's configuration
  novacorrente.platform.files:
    before: ["{{ __host_app_trees.network }}"]
    program: ops
    modes:
      etc/ansible/facts.d/platform.fact: "0755"
    # A file that renders to nothing is left out, so what has lost its last line is taken away by name.
    absent: >-
      {{ ([] if host_time_servers and not __host_is_container else ['/etc/chrony/sources.d/platform.sources'])
         + ([] if __host_borrows else __host_borrowed_files) }}
    validate:
      etc/ssh/sshd_config.d/00-platform.conf: "{{ __host_ssh_validation }}"
    reactions:
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      - paths: ['^/etc/systemd/system/apt-daily-upgrade\.timer\.d/']
        command: [systemctl, try-restart, apt-daily-upgrade.timer]
      - paths: [^/etc/sysctl\.d/]
        command: [/usr/lib/systemd/systemd-sysctl, /etc/sysctl.d/60-platform.conf,
                  /etc/sysctl.d/61-platform-applications.conf]
      - paths: ['^/etc/tmpfiles\.d/']
        command: [systemd-tmpfiles, --create, /etc/tmpfiles.d/60-platform.conf]
      - paths: [^/etc/ssh/]
        # The drop-in was judged alone; this judges it together with the rest before the server reads it.
        command:
          - /bin/sh
          - -c
          - >-
            /usr/sbin/sshd -t && { {{ __host_ssh_holds }} || ! echo 'The SSH server does not do what 00-platform.conf says. Put the line
            "Include /etc/ssh/sshd_config.d/*.conf" before all others in /etc/ssh/sshd_config.' >&2; } &&
            systemctl try-reload-or-restart {{ __host_ssh_service }}.service
        holds: [/bin/sh, -c, "{{ __host_ssh_holds }}"]
      - paths: [^/etc/systemd/journald\.conf\.d/]
        command: [systemctl, try-restart, systemd-journald.service]
      - paths: [^/etc/timezone$]
        command: [ln, -sfn, "/usr/share/zoneinfo/{{ platform_time_zone }}", /etc/localtime]
      - paths: [^/etc/chrony/]
        command: [chronyc, reload, sources]
      - paths: []
        command: "{{ __platform_start + __host_units }}"
        holds: "{{ __platform_are_running + __host_units }}"

- name: Harden the host
  ansible.builtin.include_tasks: hardening.yml
  when: host_hardening | bool
