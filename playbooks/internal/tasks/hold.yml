---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: hold_apps. Hosts may be so empty that they have no Python.
- name: Give visitors the maintenance page
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform.backups', 'closing', apps=hold_apps) }}"
  when: hold_command | length > 0
  changed_when: true

- name: Stop the applications, workers and jobs that use the data
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform.backups', 'stopping', apps=hold_apps) }}"
  when: hold_command | length > 0
  changed_when: true

- name: Stop those that run in a cluster
  novacorrente.platform.kubernetes_release: {state: stopped, tier: "{{ item }}"}
  loop: "{{ lookup('novacorrente.platform.backups', 'in clusters', apps=hold_apps) }}"
