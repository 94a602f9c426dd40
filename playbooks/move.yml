---
# SPDX-License-Identifier: GPL-3.0-or-later
# Moves a one-host platform to another server while it serves. Put the new server into `hosts.yml` first.
#   ansible-playbook playbooks/move.yml -i inventories/prod -e move_from=203.0.113.5
# Run it again after an interruption. The old server then forwards visitors until `move_finish.yml`.
# See docs/guides/add-or-remove-a-host.md#move-to-another-server.
#
# Options:
# - `move_from` (required): the old server for SSH, as `host` or `host:port`.
# - `move_via`: where the old server reaches the new one by SSH. Default: its `ansible_host`, or else its own address.
# - `move_timeout`: seconds for which requests may wait, before the old server starts again. Default: 90.
- name: Connect the two servers
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Check the options
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: check.yml, rolespec_validate: false}

    - name: Connect them
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: connect.yml, rolespec_validate: false}

- name: Lock the new server, and set it up
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: move
    rollout_moves: true
    options_whole: true
    registry_images: []
    platform_fast_path: false

- name: Move the platform
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Go on if an earlier run has switched
      ansible.builtin.meta: end_play
      when: (__move_old.stdout | from_json).moved

    - name: Prepare the new server
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: prepare.yml, rolespec_validate: false}

    - name: Copy and switch
      ansible.builtin.include_role: {name: novacorrente.platform.move, tasks_from: switch.yml, rolespec_validate: false}

- name: Check the platform on its new server
  import_playbook: internal/deploy.yml
  # The old server still has the data, and this one has no backups yet.
  vars: {recovery_point_skip: true}
