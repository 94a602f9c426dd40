---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restores a backup into temporary servers on the backup host, so that you can copy single rows, documents, objects or keys. Live data is not changed.
#   ansible-playbook playbooks/restore_beside.yml -i inventories/prod -e restore_tier=mongodb -e restore_to=2026-12-17T14:30:00Z
#   ansible-playbook playbooks/restore_beside.yml -i inventories/prod -e restore_end=true
# The servers of an earlier run are removed first.
#
# Options:
# - `restore_tier`: one or more of `mongodb`, `minio`, `postgresql` and `redis`, separated by commas. Also `neo4j`, if it has its own backup.
#   `volumes` gives a directory with the files of all volumes, and starts each stateful service on its restored files.
#   The name of a stateful service starts only that one.
# - `restore_to`: a time in UTC. Default: `newest`.
# - `restore_hours`: how long the servers stay. Default: 8.
# - `restore_end`: `true` removes the servers now.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Restore beside the platform
  hosts: "{{ lookup('novacorrente.platform._hosts', 'acting', group='backup') }}"
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  roles: [novacorrente.platform.platform]
  vars:
    restore_known: "{{ lookup('novacorrente.platform._backups') | dict2items | selectattr('value.scheduled') | map(attribute='key') }}"
    restore_ends: "{{ restore_end | default(false) | bool }}"
  tasks:
    - name: Choose the stores and the services
      novacorrente.platform._app_copy: {do: choose_beside, asked: "{{ restore_tiers }}", stores: "{{ restore_known }}"}
      register: restore_chosen
      when: not restore_ends

    - name: Restore, or remove what was restored
      ansible.builtin.command:
        argv: >-
          {{ ['platform-backup', 'end'] if restore_ends else
             ['platform-backup', 'beside'] + restore_chosen.stores + ['--hours', restore_hours | default(8, true) | string]
             + (['--to', restore_to] if restore_to | default('newest', true) != 'newest' else []) }}
      register: restore_beside
      changed_when: true
      async: 86400
      poll: 5

    - name: Start the stateful services, and say how to connect
      novacorrente.platform._app_copy:
        do: beside
        restored: "{{ restore_beside.stdout | from_json }}"
        services: "{{ restore_chosen.services }}"
        asked: "{{ restore_tiers }}"
      when: not restore_ends and not ansible_check_mode
