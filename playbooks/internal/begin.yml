---
# SPDX-License-Identifier: GPL-3.0-or-later
# What a job needs before all else, once a run. In: begin_loads, false if the engine loads the CA.
# It fails if the inventory has no hosts, where a play of a group would end with status 0.
# The play has no hosts without a fact cache, platform_state_hosts and platform_inventory_source.
- name: Begin the run
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none') }},{{ lookup('novacorrente.platform._state', 'begin') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    # Roles gather facts only where there are none, and would take those of an earlier run for the present state.
    - name: Forget cached facts
      ansible.builtin.meta: clear_facts
      when: lookup('novacorrente.platform._state', 'fact cache')

    - name: Check the inventory's hosts, and load the CA
      ansible.builtin.import_tasks: tasks/load.yml
