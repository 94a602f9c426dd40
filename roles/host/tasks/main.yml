---
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, virtual, env, local]
  # As the user who connects: only his environment tells where the connection comes from.
  become: false
  vars:
    ansible_become: false
  when: __host_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Load what differs between distributions
  ansible.builtin.include_vars: "{{ lookup('ansible.builtin.first_found', __host_vars_files) }}"
  vars:
    __host_vars_files:
      files:
        - "{{ ansible_facts.distribution }}_{{ ansible_facts.distribution_major_version }}.yml"
        - "{{ ansible_facts.os_family }}.yml"
      paths: ["{{ role_path }}/vars"]

- name: Make sure that nobody locks himself out
  ansible.builtin.assert:
    that:
      - __host_login != 'root'
      - __host_login not in host_operators | selectattr('state', 'defined') | map(attribute='name')
      - not (ansible_password | default(ansible_ssh_pass | default(false)))
      - __host_client == '' or __host_client | novacorrente.platform.in_networks(__host_ssh_networks)
      - __host_port == '' or __host_port | int == host_ssh_port | int
    fail_msg: >-
      After this run nobody may log in as root, as somebody whom host_operators removes, with a password, from outside host_ssh_networks and
      platform_operations_networks ({{ __host_ssh_networks | join(', ') }}), or on another port than host_ssh_port ({{ host_ssh_port }}). This connection is
      by {{ __host_login }} from {{ __host_client or 'an unknown address' }} to port {{ __host_port or 'unknown' }}:
      make a user with a key and sudo, set ansible_user to it, have its address among the networks, and set host_ssh_port to the port that sshd listens on.
    quiet: true

# A fresh image may come without package lists, and the module fetches none in a dry run, nor within a day after their empty directory was made: no package
# would be found, neither here nor by the roles that follow. They are a cache, so a dry run leaves the host as it was.
- name: Fetch the package lists where there are none  # noqa command-instead-of-module -- the module can't look whether there are any
  ansible.builtin.command:
    cmd: apt-get update
    creates: /var/lib/apt/lists/*_Packages*
  check_mode: false
  changed_when: false
  # A host that has just started may be fetching them itself.
  retries: 5
  delay: 10

# After a power cut, for instance. apt refuses to install anything until then, here and in the roles that follow.
- name: Finish what dpkg was interrupted in
  novacorrente.platform.host_work:
    state: done
    packages: unfinished
    reboot: "false"
    root: "{{ platform_root }}"
  # A host that does not tell yet may have lost power in its first run.
  when: __host_local.dpkg_interrupted | default(__host_packages is not subset(__host_local.packages | default([])))
  register: __host_finished
  # A foreign package whose script always fails is no reason to leave the host out. Where something has to be installed, apt says the same below.
  ignore_errors: true

- name: Provide the packages that Debian 12 lacks
  ansible.builtin.include_tasks: borrow.yml
  when: __host_borrows

- name: Install the packages
  ansible.builtin.apt:
    name: "{{ __host_packages }}"
    state: present
    install_recommends: false
    cache_valid_time: "{{ host_apt_cache_hours | int * 3600 }}"
    lock_timeout: 120
  register: __host_installed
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
    program: ops
    modes:
      etc/sudoers.d/60-platform-operators: "0440"
      etc/ansible/facts.d/platform.fact: "0755"
    # A file that renders to nothing is left out, so what has lost its last line is taken away by name.
    absent: >-
      {{ ([] if host_operators | rejectattr('state', 'defined') | selectattr('sudo', 'defined') | selectattr('sudo') | list
          else ['/etc/sudoers.d/60-platform-operators'])
         + ([] if host_time_servers and not __host_is_container else ['/etc/chrony/sources.d/platform.sources'])
         + ([] if __host_borrows else __host_borrowed_files) }}
    validate:
      etc/ssh/sshd_config.d/00-platform.conf: [/usr/sbin/sshd, -t, -f, "%s"]
      etc/sudoers.d/60-platform-operators: [/usr/sbin/visudo, -c, -f, "%s"]
      etc/nftables.d/platform.nft: [/usr/sbin/nft, -c, -f, "%s"]
    reactions:
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      - paths: ['^/etc/systemd/system/apt-daily-upgrade\.timer\.d/']
        command: [systemctl, try-restart, apt-daily-upgrade.timer]
      - paths: [^/etc/nftables\.d/]
        command: [/usr/sbin/nft, -f, /etc/nftables.d/platform.nft]
        # Somebody may have flushed all tables by hand.
        holds: [/usr/sbin/nft, list, table, inet, platform]
      - paths: [^/etc/sysctl\.d/]
        command: [/usr/lib/systemd/systemd-sysctl, /etc/sysctl.d/60-platform.conf]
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
  register: __host_files

- name: Keep the firewall on
  ansible.builtin.systemd_service:
    name: platform-firewall.service
    enabled: true
    state: started
  when:
    - "'platform-firewall.service' not in __host_local.services | default([])"
    # A dry run on a bare host has not written the unit.
    - not (ansible_check_mode and '/etc/systemd/system/platform-firewall.service' in __host_files.changed_paths)

- name: Keep the clock synchronised
  ansible.builtin.systemd_service:
    name: chrony.service
    enabled: true
    state: started
  when:
    - not __host_is_container
    - "'chrony.service' not in __host_local.services | default([])"
    # A dry run on a bare host has not installed it.
    - not (ansible_check_mode and __host_installed is changed)

- name: Manage the operators' accounts
  ansible.builtin.user:
    name: "{{ host_operator.name }}"
    comment: "{{ host_operator.comment | default(omit) }}"
    shell: /bin/bash
    state: "{{ host_operator.state | default('present') }}"
    # Who is to go may be logged in.
    force: "{{ host_operator.state is defined }}"
  loop: "{{ host_operators }}"
  loop_control:
    loop_var: host_operator
    label: "{{ host_operator.name }}"
  register: __host_accounts

- name: Manage the operators' keys
  ansible.posix.authorized_key:
    user: "{{ host_operator.name }}"
    key: "{{ host_operator['keys'] | join('\n') }}"
    # Not for the account that Ansible logs in with: the controller's own key need not be among the operator's.
    exclusive: "{{ host_operator.name != __host_login }}"
  # A dry run has not made a new account, so there is nothing to look at.
  when:
    - host_operator.state is not defined
    - not (ansible_check_mode and __host_accounts.results[host_index] is changed)
  loop: "{{ host_operators }}"
  loop_control:
    loop_var: host_operator
    index_var: host_index
    label: "{{ host_operator.name }}"

- name: Harden the host
  ansible.builtin.include_tasks: hardening.yml
  when: host_hardening | bool
