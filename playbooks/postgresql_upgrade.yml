---
# SPDX-License-Identifier: GPL-3.0-or-later
# Upgrades PostgreSQL to another major version. Queries wait for some seconds, and no write is lost.
#   ansible-playbook playbooks/postgresql_upgrade.yml -i inventories/prod -e postgresql_upgrade_to=18
#   ansible-playbook playbooks/postgresql_upgrade.yml -i inventories/prod -e postgresql_upgrade_to=18 -e postgresql_upgrade_confirm=<platform_name>
# The members must run an image that has both versions: see `docs/guides/upgrade-postgresql.md`.
# The run checks the members, makes a backup, and upgrades a restored copy on the backup host. Without the confirmation it ends after this dry run.
# If the run is interrupted, run it again.
#
# Options:
# - `postgresql_upgrade_to` (required): the new major version.
# - `postgresql_upgrade_confirm`: the value of `platform_name`.
# - `postgresql_upgrade_timeout`: seconds after which the conversion is rolled back. Default: 25.
# - `postgresql_upgrade_backup`: `false` skips the backups and the dry run. No rollback is possible after the switch then.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check what is asked for
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  vars: &options
    __postgresql_upgrade:
      version: "{{ postgresql_upgrade_to | default('') | string }}"
      confirm: "{{ postgresql_upgrade_confirm | default('') | string }}"
      timeout: "{{ postgresql_upgrade_timeout | default('') | string or '25' }}"
      backup: "{{ postgresql_upgrade_backup | default('') | string | lower or 'true' }}"
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Refuse options that cannot work
      ansible.builtin.fail:
        msg: "Nothing was changed. {{ upgrade_refusals | join(' ') }}"
      when: upgrade_refusals | length > 0
      run_once: true
      vars:
        upgrade_refusals: "{{ upgrade_rules | rejectattr('holds') | map(attribute='text') | list }}"
        upgrade_rules:
          - holds: "{{ 'postgresql' in lookup('novacorrente.platform._catalog') }}"
            text: This platform has no PostgreSQL.
          - holds: "{{ __postgresql_upgrade.version is match('[1-9][0-9]$') }}"
            text: postgresql_upgrade_to is '{{ __postgresql_upgrade.version }}'. Accepted is a major version, such as 18.
          - holds: "{{ __postgresql_upgrade.confirm in ['', platform_name | string] }}"
            text: >-
              postgresql_upgrade_confirm is '{{ __postgresql_upgrade.confirm }}'.
              Accepted is {{ platform_name }}, or nothing for a dry run.
          - holds: "{{ __postgresql_upgrade.timeout is match('[1-9][0-9]{0,4}$') }}"
            text: postgresql_upgrade_timeout is '{{ __postgresql_upgrade.timeout }}'. Accepted are 1 to 99999 seconds.
          - holds: "{{ __postgresql_upgrade.backup in ['true', 'false'] }}"
            text: postgresql_upgrade_backup is '{{ __postgresql_upgrade.backup }}'. Accepted are true and false.
          - holds: "{{ __postgresql_upgrade.backup != 'true' or groups['backup'] | default([]) | length > 0 }}"
            text: >-
              The dry run and the rollback need a host in the group backup.
              To do without both, add -e postgresql_upgrade_backup=false.

- name: Take the lock of the platform
  import_playbook: internal/open.yml
  vars: {options_whole: true}

- name: Upgrade PostgreSQL
  # With the other hosts, because a play that loses all of its hosts ends the run before the lock is released.
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars: *options
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Run the steps of the upgrade
      ansible.builtin.include_role:
        name: novacorrente.platform.postgresql
        tasks_from: upgrade.yml
        rolespec_validate: false

- name: Report and release the lock
  import_playbook: internal/close.yml
