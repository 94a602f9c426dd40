---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Manage the accounts of people
  novacorrente.platform._host_people:
    people: "{{ __host_people | map(attribute='name') }}"
    login: "{{ __host_login }}"
  # The data tiers remove the logins of those in `former`.
  register: host_people

- name: Ask which sudo the host has
  ansible.builtin.command: sudo --version
  register: __host_sudo
  changed_when: false
  failed_when: false
  check_mode: false

- name: Write what people may do
  novacorrente.platform.files:
    tree: people
    name: host-people
    modes:
      etc/sudoers.d/61-platform-people: "0440"
    files_from: __host_people_keys
    absent: "{{ host_people.former | map('regex_replace', '^', '/etc/ssh/people/') }}"
    directories: [{path: /etc/ssh/people}]
    validate:
      etc/ssh/sshd_config.d/90-platform-people.conf: "{{ __host_ssh_validation }}"
      etc/sudoers.d/61-platform-people: [/usr/sbin/visudo, -c, -f, "%s"]
    reactions:
      - paths: [^/etc/ssh/sshd_config\.d/]
        command: [/bin/sh, -c, "/usr/sbin/sshd -t && systemctl try-reload-or-restart {{ __host_ssh_service }}.service"]
  register: __host_people_files

- name: Warn of the hosts that keep the former access
  ansible.builtin.debug:
    msg: >-
      WARNING: {{ lookup('novacorrente.platform._hosts', 'off') | join(', ') }} is off, and has missed this change of platform_people.
      A person, role or key that you have removed keeps its access there. Run `corrente deploy` as soon as the host is back.
  when:
    - __host_people_files is changed
    - lookup('novacorrente.platform._hosts', 'off') | length > 0
