---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the gate, and who leads
  ansible.builtin.include_role:
    name: novacorrente.platform.rollout
    tasks_from: "{{ rollout_do.file }}"
    rolespec_validate: false
    # The plan refuses a tier whose gate gave no verdict.
    apply: {ignore_errors: true}
  loop: "{{ handed.steps[inventory_hostname] }}"
  loop_control: {loop_var: rollout_do, label: "{{ rollout_do.title }}"}
  vars: {tier: "{{ rollout_do.tier }}"}
