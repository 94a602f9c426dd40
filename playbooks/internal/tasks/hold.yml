---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: hold_apps. Hosts may be so empty that they have no Python.
- name: Give visitors the maintenance page
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform.backups', 'hold', apps=hold_apps).closing }}"
  when: hold_command | length > 0
  changed_when: true

- name: Stop the applications, workers and jobs that use the data
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform.backups', 'hold', apps=hold_apps).stopping }}"
  when: hold_command | length > 0
  changed_when: true
