---
# SPDX-License-Identifier: GPL-3.0-or-later
# Refuses a recovery that is not confirmed, or that would fail. It changes nothing.
- name: Find the backup repositories
  hosts: backup
  gather_facts: false
  become: true
  # The next play would be left out where its host is lost, and with it the confirmation.
  ignore_unreachable: true
  vars_files: [../vars/backup.yml]
  tasks:
    # Hosts may be as empty as to have no Python.
    - name: Look for a repository
      ansible.builtin.raw: "test -d {{ (backup_home ~ '/repositories/backup') | quote }}"
      register: recovery_repository
      check_mode: false
      changed_when: false
      failed_when: false

- name: Check the confirmation and the repositories
  hosts: backup[0]
  gather_facts: false
  become: true
  vars_files: [../vars/backup.yml]
  vars:
    # The restore asks all of them.
    recovery_repositories: "{{ groups['backup'] | map('extract', hostvars, 'recovery_repository') | select('defined')
      | selectattr('rc', 'defined') | selectattr('rc', 'eq', 0) }}"
  tasks:
    - name: Demand the confirmation, and a repository
      ansible.builtin.assert:
        that:
          - restore_confirm | default('') == platform_name | default('novacorrente')
          - recovery_repositories | length > 0 or backup_extra_repositories | default([]) | length > 0
        fail_msg: >-
          Nothing was changed. This replaces the platform's data with a backup. Confirm it with
          -e restore_confirm={{ platform_name | default('novacorrente') }}. The backup is looked for in {{ backup_home }}/repositories on
          {{ groups['backup'] | join(', ') }} ({{ 'there it is' if recovery_repositories else 'there is none' }}) and in backup_extra_repositories.
        quiet: true

- name: Find the tiers that still have data
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  roles: [novacorrente.platform.platform]
  tasks:
    # Hosts may be as empty as to have no Python.
    - name: Look which members the host has
      ansible.builtin.raw: "ls -d {{ platform_root | quote }}/*/current 2>/dev/null || true"
      register: recovery_members
      changed_when: false
      when: inventory_hostname in lookup('novacorrente.platform.backups').values() | map(attribute='hosts') | flatten

    - name: Note the names of their tiers
      ansible.builtin.set_fact:
        recovery_tiers: "{{ recovery_members.stdout | default('') | regex_findall('([^/]+)/current') }}"

- name: Check what the recovery would refuse later
  import_playbook: recovery_dry_run.yml
