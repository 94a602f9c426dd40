---
# SPDX-License-Identifier: GPL-3.0-or-later
# What a job needs before all else, once a run. The play has no hosts without a fact cache, platform_state_hosts and platform_inventory_source.
- name: Begin the run
  hosts: "{{ lookup('novacorrente.platform.hosts', 'none') }},{{ lookup('novacorrente.platform.state', 'begin') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Check that no host is missing from the inventory
      novacorrente.platform.state:
        step: begin
        hosts: "{{ lookup('novacorrente.platform.hosts', 'state hosts') }}"
        source: "{{ platform_inventory_source | default('') }}"
      run_once: true

    # Roles gather facts only where there are none, and would take those of an earlier run for the present state.
    - name: Forget cached facts
      ansible.builtin.meta: clear_facts
      when: lookup('novacorrente.platform.state', 'fact cache')

    - name: Load the CA from the hosts
      ansible.builtin.import_tasks: ../../roles/tls/tasks/state_load.yml
      when:
        - lookup('novacorrente.platform.hosts', 'state hosts') | length > 0 and not begin_offline | default(false)
        # Before the first deployment nothing can open a CA. Validation says what is missing.
        - not begin_validates | default(false) or platform_ca_passphrase is defined or platform_images is defined
