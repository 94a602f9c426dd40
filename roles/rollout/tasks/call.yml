---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step that needs no task file of its tier (plugins/plugin_utils/_rollout/calls.py).
- name: "{{ rollout_do.title }}"
  novacorrente.platform.rollout_step: {do: call, number: "{{ rollout_call.number }}"}
  loop: "{{ lookup('novacorrente.platform.rollout', 'calls') }}"
  loop_control: {loop_var: rollout_call, label: "{{ rollout_call.module or 'command' }}"}
  delegate_to: "{{ rollout_call.host or omit }}"
  check_mode: "{{ ansible_check_mode or rollout_do.dry | default(false) }}"
