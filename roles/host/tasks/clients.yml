---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the pinned clients of gates and backups
  ansible.builtin.command:
    argv: [/bin/sh, -c, "{{ lookup('ansible.builtin.file', 'install_clients.sh') }}"]
    stdin: "{{ lookup('ansible.builtin.file', 'clients.txt') }}"
    expand_argument_vars: false
  register: __host_clients
  changed_when: "'changed' in __host_clients.stdout_lines"
