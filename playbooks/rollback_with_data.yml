---
# SPDX-License-Identifier: GPL-3.0-or-later
# Returns an application to the release and the data that it had before its last migration.
#   ansible-playbook playbooks/rollback_with_data.yml -i inventories/prod -e rollback_app=shop -e restore_confirm=<platform_name>
# Later writes are set aside: see docs/guides/roll-back-with-data.md.
# The inventory still describes the newer release. Change it before the next `site.yml`.
#
# Options:
# - `rollback_app` (required): the application.
# - `restore_confirm`: the value of `platform_name`. Without it, the run only says which writes it would set aside, and fails.
# - `restore_check`: `false` stops the applications first, and loads the data while they are stopped.
# - `rollback_point`: another recovery point, or its last four characters. A point has the name of the run that made it.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

# plugins/plugin_utils/_rollout/sequences/data_rollback.py has the sequence.
- name: Return to the recovery point
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: rollback with data
    options_whole: true
    options_no_tier: name the application by rollback_app
    # A restore goes on when its controller dies.
    lock_heartbeat: 0
