---
# SPDX-License-Identifier: GPL-3.0-or-later
# Ends the forwarding after a move, and removes the old server's login from the new one. Run it once DNS has moved.
#   ansible-playbook playbooks/move_finish.yml -i inventories/prod -e move_from=203.0.113.5
# Options:
# - `move_from` (required): the old server, as for `move.yml`.
- name: Finish the move
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: check.yml, rolespec_validate: false}

    - name: Finish it
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: finish.yml, rolespec_validate: false}
