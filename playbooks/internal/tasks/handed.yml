---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Take the turns
  ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: turn.yml, rolespec_validate: false}
  loop: "{{ lookup('novacorrente.platform.rollout', 'handed') }}"
  loop_control: {loop_var: rollout_planned, label: "{{ rollout_planned.title }}"}

- name: Go on with the phase
  ansible.builtin.include_tasks: "{{ rollout_phase_file | default('phase.yml') }}"
