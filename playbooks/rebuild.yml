---
# SPDX-License-Identifier: GPL-3.0-or-later
# Builds a cluster again from its backup, after most of its members were lost for good. The writes since that backup are discarded.
#   ansible-playbook playbooks/rebuild.yml -i inventories/prod -e restore_tier=mongodb -e restore_confirm=<platform_name>
# It stops the members that are left, moves their data into a directory `.lost` on the same disk, and runs `disaster_recovery.yml` for these tiers.
# A Neo4j that is filled from MongoDB is emptied together with it. If the run fails after the data were moved, go on with `disaster_recovery.yml`.
#
# Options:
# - `restore_tier` (required): the tiers, separated by commas.
# - `restore_confirm` (required): the value of `platform_name`.
# - `restore_to`: a time in UTC, such as `2026-12-17T14:30:00Z`. Default: `newest`.
# - `restore_check`: `false` skips loading and checking the backup in temporary servers before a member stops.
- name: Check the backups, and set the old members aside
  import_playbook: internal/run.yml
  vars: {rollout_sequence: rebuild, options_whole: true, __validate_as_deployed: true}

- name: Build and restore the tiers
  import_playbook: disaster_recovery.yml
