---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rolls back to the newest good releases that differ from those that run now. It uses the same gates as a rollout.
#   ansible-playbook playbooks/rollback.yml -i inventories/prod -e tier=api
# The inventory still describes the newer release. Change it before the next `site.yml`.
# The data stay as they are. `rollback_with_data.yml` returns them too.
#
# Options:
# - `tier`: a tier or an application. Default: the whole platform.
# - `rollback_to`: the name of an earlier rollout, its last four characters, or the tag of its image. `corrente releases` lists them.
# - `rollback_failed_only`: with `true`, roll back only if a failed rollout has left a member on a release that has not passed its final gate.
# - `rollback_reminder`: `false` leaves out the reminder to change the inventory. `corrente rollback` changes it itself.
#
# The `rollout_*` variables of the role rollout apply, such as `rollout_policy` and `rollout_probe`.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Roll the tiers back
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: rollback
    rollout_only: "{{ tier | default('') }}"

- name: Remind the operator to correct the inventory
  hosts: all
  gather_facts: false
  tasks:
    - name: Say what is left to do
      ansible.builtin.debug:
        msg: The inventory is unchanged. If it still names the newer release, correct it now, or the next site.yml deploys that release again.
      run_once: true
      when: rollback_reminder | default(true) | bool
