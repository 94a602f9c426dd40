---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the host's own facts
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", local]
  become: "{{ handed.as_root | default(false) }}"
  ignore_unreachable: true
  failed_when: false
