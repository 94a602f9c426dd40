---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check new images
  ansible.builtin.include_role:
    name: novacorrente.platform.image_scan
    apply: {become: false, any_errors_fatal: true}
  vars: {__image_scan_hosts: "{{ handed.hosts }}"}
