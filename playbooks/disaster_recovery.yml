---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rebuilds the platform on empty hosts and restores its data from the newest backups.
#   ansible-playbook playbooks/disaster_recovery.yml -i inventories/prod -e restore_confirm=<platform_name>
# Before you run it:
# - If the controller is lost too, restore its secrets from the escrow with `secrets.yml`.
# - If no backup host has a repository, copy one into `<backup_directory>/repositories` on the first backup host, or name one in `backup_extra_repositories`.
#
# The backups of stores that still serve are loaded into temporary servers and checked before anything stops.
# Applications start only once all their data are back. Until then, their visitors get the maintenance page.
# With `restore_tier`, one host may be off if it is not in the groups of these tiers.
# A member that it had is kept from starting again.
# You can run it again: tiers that are already restored are left alone. A tier is not backed up until its data is restored, so that an empty backup never
# becomes the newest. To abandon a recovery, remove `<backup_directory>/recovery.json`.
#
# Options:
# - `restore_confirm` (required): the value of `platform_name`.
# - `restore_tier`: the tiers to restore, separated by commas. `volumes` is one of them. Default: all, including those that still serve.
# - `restore_to`: a time in UTC, such as `2026-12-17T14:30:00Z`. Default: `newest`.
# - `restore_together`: `true` returns all stores to their last common backup, up to `restore_to`. By default each
#   has its own newest backup, which loses less, but lets the stores of an application disagree.
# - `restore_check`: `false` skips the check of the backups. Use it if the backup host cannot restore until this run has set it up.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml
  vars: {__needs_all_hosts: "{{ not restore_tier | default('') }}"}

- name: Check the backups, and build the platform, empty
  # plugins/plugin_utils/_rollout/sequences/recovery.py has the sequences.
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: recovery
    __validate_as_deployed: true
    options_whole: true
    options_no_tier: name the tiers by restore_tier
    __recovery_holds: true
    # On empty hosts every image is new.
    image_scan_gate: false
    backup_paused: true
    __keeps_code: true

- name: Restore the data
  import_playbook: restore.yml
  vars:
    restore_tier: >-
      {{ lookup('novacorrente.platform._backups') | dict2items | rejectattr('value.follows') | map(attribute='key')
         | join(',') }}
    restore_to: newest
    restore_safety_copy: false
    restore_recovers: true
    __needs_all_hosts: true
    __recovery_holds: true

- name: Start the applications and the backups
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: end of recovery
    __validate_as_deployed: true
    __recovery_holds: true
    image_scan_gate: false
    # No release runs that a test could compare with.
    test_release_skip: true
    # The backups have just been restored, and have these data.
    recovery_point_skip: true
