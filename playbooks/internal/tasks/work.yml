---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Run the tasks on their hosts
  ansible.builtin.include_tasks: "{{ handed.name }}.yml"
  when: inventory_hostname in handed.hosts
