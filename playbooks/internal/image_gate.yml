---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops a run before its first change where a new image is vulnerable or unsigned. Rollbacks do not come here.
- name: Check new images
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: End the play unless the gate is on
      ansible.builtin.meta: end_play
      when: not image_scan_gate | default(false) | bool

    - name: Check new images
      ansible.builtin.include_role: {name: novacorrente.platform.image_scan, apply: {tags: [always]}}
