---
# SPDX-License-Identifier: GPL-3.0-or-later
# Gives up a move before its switch. Then put the old server into `hosts.yml` again.
#   ansible-playbook playbooks/move_cancel.yml -i inventories/prod -e move_from=203.0.113.5
# Options:
# - `move_from` (required): the old server, as for `move.yml`.
- name: Cancel the move
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: check.yml, rolespec_validate: false}

    - name: Cancel it
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: cancel.yml, rolespec_validate: false}
