---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let the engine conduct the restore
  novacorrente.platform.restore_run: {do: restore}
  register: rollout
  run_once: true

- name: Take the turns that have task files, and go on
  ansible.builtin.include_tasks: handed.yml
  vars: {rollout_phase_file: restore_data.yml}
  when: lookup('novacorrente.platform.rollout', 'handed') | length > 0
