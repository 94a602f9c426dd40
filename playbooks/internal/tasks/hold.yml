---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: hold_apps. Hosts may be so empty that they have no Python.
- name: Give visitors the maintenance page
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform._backups', 'closing', apps=hold_apps) }}"
  when: hold_command | length > 0
  changed_when: true

# Hosts wait for each other between tasks, and not between the items of one task.
- name: Stop the applications, workers and jobs that use the data, callers first
  ansible.builtin.include_tasks: hold_stop.yml
  loop: "{{ lookup('novacorrente.platform._backups', 'stop order', apps=hold_apps) }}"
  loop_control: {loop_var: hold_app}
