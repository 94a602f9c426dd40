---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: hold_app. Hosts may be so empty that they have no Python.
- name: Stop {{ hold_app }}
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform._backups', 'stopping', apps=[hold_app]) }}"
  when: hold_command | length > 0
  changed_when: true

- name: Stop the pods of {{ hold_app }}
  novacorrente.platform._kubernetes_release: {state: stopped, tier: "{{ hold_app }}"}
  when: lookup('novacorrente.platform._backups', 'in clusters', apps=[hold_app]) | length > 0
