---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Check that no host is missing from the inventory
  novacorrente.platform._state:
    step: begin
    hosts: "{{ __state_hosts }}"
    source: "{{ platform_inventory_source | default('') }}"
  vars: &hosts
    __state_hosts: "{{ lookup('novacorrente.platform._hosts', 'state hosts') }}"
    begin_validates: "{{ handed.validates | default(rollout_sequence | default('') in ['deployment', 'validation']) }}"
  run_once: true

- name: Load the CA from the hosts
  ansible.builtin.include_role:
    {name: novacorrente.platform.tls, tasks_from: state_load.yml, rolespec_validate: false}
  when: begin_loads | default(true) and __state_hosts | length > 0
  vars: *hosts
