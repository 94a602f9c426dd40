---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces live data with the data of a backup.
#   ansible-playbook playbooks/restore.yml -i inventories/prod -e restore_tier=mongodb -e restore_to=2026-12-17T14:30:00Z -e restore_confirm=<platform_name>
#   ansible-playbook playbooks/restore.yml -i inventories/prod -e restore_app=shop -e restore_to=newest -e restore_confirm=<platform_name>
# The applications that use the data show the maintenance page meanwhile. docs/reference/restores.md has the steps.
# If you repeat an interrupted restore within a day, it uses the same backup. To copy single items by hand, use `restore_beside.yml`.
#
# Options:
# - `restore_app`: an application, all of whose stores return to the same time. Those that share its data go with it.
# - `restore_tier`, in place of that: one or more of `mongodb`, `minio`, `postgresql`, `redis` and `volumes`,
#   separated by commas. Also `neo4j`, if applications write to it.
# - `restore_to`: a time in UTC; writes before that second are restored. `newest` takes the latest backup, which may already contain the damage.
# - `restore_point`, in place of that: the undo that a restore has printed. With `restore_app`, also a recovery point.
# - `restore_confirm` (required): the value of `platform_name`.
# - `restore_only`: collections (`database.collection`, separated by commas), databases of PostgreSQL, one bucket, or a pattern of Redis keys.
#   For volumes: `app`, `app/volume` or `app/volume/host`, separated by commas.
# - `restore_safety_copy`: `false` skips the backup of the data to be replaced.
# - `restore_accept_damage`: `true` restores even if the check finds damage.
# - `restore_online`: `true` lets the applications run. What they write during the restore may be replaced.
# - `restore_check`: `false` stops the applications first, and loads the backup while they are stopped.
# - `restore_json`: `true` prints the report as JSON instead of sentences.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

# plugins/plugin_utils/_rollout/sequences/restore.py has the sequence. It goes on when its controller dies.
- name: Restore
  import_playbook: internal/run.yml
  vars: {rollout_sequence: restore, options_whole: true, lock_heartbeat: 0}

- name: Keep the result of the restore
  hosts: all
  gather_facts: false
  tasks:
    - name: Keep the backup program's answer for later plays
      ansible.builtin.set_fact: {restore_done: "{{ rollout.result }}"}
      run_once: true
