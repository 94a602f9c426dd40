---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Ask the edge
  ansible.builtin.import_tasks: visits.yml
  vars: {visited_apps: "{{ handed.due | map(attribute='app') }}"}
  when: not (plan_only | default(false) or test_release_skip | default(false) | bool)

- name: Test the release on a copy of the data, or read the result
  novacorrente.platform._app_copy: {do: before_rollout, due: "{{ item }}"}
  loop: "{{ handed.due }}"
  loop_control: {label: "{{ item.app }}"}
  delegate_to: "{{ backup_acting }}"
  run_once: true
