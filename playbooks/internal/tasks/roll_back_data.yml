---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let the engine conduct the rollback with data
  novacorrente.platform.recovery_point: {do: roll_back}
  register: rollout
  run_once: true

- name: Take the turns that have task files, and go on
  ansible.builtin.include_tasks: handed.yml
  vars: {rollout_phase_file: roll_back_data.yml}
  when: lookup('novacorrente.platform.rollout', 'handed') | length > 0
