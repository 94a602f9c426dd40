---
# Restores a backup into servers on the backup host that stay for some hours, so that a person can copy back single documents, objects or keys. Touches nothing
# of the platform; playbooks/restore.yml puts data into its place.
#   ansible-playbook playbooks/restore_beside.yml -i inventories/prod -e restore_tier=mongodb [-e restore_to=2026-12-17T14:30:00Z] [-e restore_hours=8]
#   ansible-playbook playbooks/restore_beside.yml -i inventories/prod -e restore_end=true   # removes them now
# `restore_tier` may name several: mongodb,minio,redis, and neo4j where it has a backup of its own. What an earlier run has left there is removed first.
- name: Check the inventory
  import_playbook: internal/inventory.yml

- name: Restore beside the platform
  hosts: backup[0]
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  roles: [novacorrente.platform.platform]
  vars:
    restore_known: "{{ lookup('novacorrente.platform.backups') | dict2items | selectattr('value.scheduled') | map(attribute='key') }}"
    restore_ends: "{{ restore_end | default(false) | bool }}"
  tasks:
    - name: Ask for a system
      ansible.builtin.assert:
        that: restore_ends or (restore_tiers | length > 0 and restore_tiers is subset(restore_known))
        fail_msg: >-
          Nothing was restored. restore_tier is '{{ restore_tier | default('') }}'. Accepted are one or more of {{ restore_known | join(', ') }}, separated by
          commas, or -e restore_end=true to remove what an earlier run has restored.
        quiet: true

    - name: Restore, or remove what was restored
      ansible.builtin.command:
        argv: >-
          {{ ['platform-backup', 'end'] if restore_ends else
             ['platform-backup', 'beside'] + restore_tiers + ['--hours', restore_hours | default(8, true) | string]
             + (['--to', restore_to] if restore_to | default('newest', true) != 'newest' else []) }}
      register: restore_beside
      changed_when: true
      async: 86400
      poll: 5

    - name: Say where it is
      ansible.builtin.debug:
        msg: "{{ restore_beside.stdout | from_json }}"
      when: not restore_ends
