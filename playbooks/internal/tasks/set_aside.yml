---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Set this host's members aside
  block:
    - name: Stop each member, and move its data
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: set_aside.yml}
      loop: "{{ handed.tiers[inventory_hostname] }}"
      loop_control: {loop_var: aside_tier}
  rescue:
    - name: Note the failure
      novacorrente.platform._rollout_run: {do: rescue, what: "{{ inventory_hostname }}"}
