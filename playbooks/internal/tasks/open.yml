---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: hold_apps.
- name: End the maintenance page, and let jobs run
  ansible.builtin.raw: "{{ hold_command }}"
  vars:
    hold_command: "{{ lookup('novacorrente.platform.backups', 'opening', apps=hold_apps) }}"
  when: hold_command | length > 0
  changed_when: true
