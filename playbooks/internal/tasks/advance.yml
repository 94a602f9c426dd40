---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let the engine go on
  novacorrente.platform._rollout_run:
    {do: advance, sequence: "{{ rollout_sequence }}", invocation: "{{ lookup('novacorrente.platform._invocation') }}"}
  register: rollout
  run_once: true

- name: Keep what validation has found
  ansible.builtin.set_fact:
    validate_checked: "{{ __validated.checked }}"
    validate_asked: "{{ __validated.asked[inventory_hostname] | default({}) }}"
  vars: {__validated: "{{ lookup('novacorrente.platform._state', 'validated') }}"}
  when: rollout.has_findings

- name: Do what the engine has handed over
  ansible.builtin.include_tasks: handed.yml
  when: rollout.waits
