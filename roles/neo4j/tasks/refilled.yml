---
# SPDX-License-Identifier: GPL-3.0-or-later
# Follows restored.yml, once the applications have started. An applier that has not started is reported by the run.
- name: Find the appliers that run
  ansible.builtin.command: "{{ __neo4j_find_appliers }}"
  register: __neo4j_appliers
  changed_when: false

- name: Wait until the graph has caught up
  ansible.builtin.include_tasks: rebuild_look.yml
  vars:
    __neo4j_member: "{{ inventory_hostname }}"
    __neo4j_tries: "{{ neo4j_rebuild_tries | default(720) }}"
  when: __neo4j_appliers.stdout_lines | default([]) | length > 0
