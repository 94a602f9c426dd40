---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Stage the releases
  ansible.builtin.include_role:
    name: novacorrente.platform.rollout
    tasks_from: stage.yml
    rolespec_validate: false
    apply: {check_mode: "{{ ansible_check_mode or plan_only | default(false) | bool }}", ignore_unreachable: true}
  loop: "{{ handed.steps[inventory_hostname] }}"
  loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }}"}
