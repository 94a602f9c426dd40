---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that no host is missing from the inventory
  novacorrente.platform.state:
    step: begin
    hosts: "{{ __state_hosts }}"
    source: "{{ platform_inventory_source | default('') }}"
  vars:
    __state_hosts: "{{ lookup('novacorrente.platform.hosts', 'state hosts') }}"
    begin_validates: "{{ handed.validates | default(rollout_sequence | default('') in ['deployment', 'validation']) }}"
  run_once: true

- name: Load the CA from the hosts
  ansible.builtin.import_tasks: ../../../roles/tls/tasks/state_load.yml
  when: begin_loads | default(true)
