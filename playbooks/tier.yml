---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rolls out one tier or application without validation. Prefer `rolling_update.yml`, which validates first and has the same options.
#   ansible-playbook playbooks/tier.yml -i inventories/prod -e tier=redis
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Roll the tier
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: one tier
    options_needed: [tier]
    rollout_only: "{{ tier | default('') }}"
