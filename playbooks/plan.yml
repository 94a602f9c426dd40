---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows what a rollout would do now: which members change, in which order, and why. It changes nothing and takes no lock.
#   ansible-playbook playbooks/plan.yml -i inventories/prod
# Options:
# - `tier`: plan one tier or application. Default: all.
# - `platform_restart`: include a restart of this tier.
# - `plan_file`: also write the plan to this file, as JSON.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Plan a rollout
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: plan
    plan_only: true
    rollout_only: "{{ tier | default('') }}"
