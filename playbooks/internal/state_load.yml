---
# SPDX-License-Identifier: GPL-3.0-or-later
# Loads the CA again, once the lock is held: another run may have changed it since begin.yml. The play has no hosts without platform_state_hosts.
- name: Load the CA from the hosts
  hosts: "{{ lookup('novacorrente.platform.state', 'kept') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Load the CA from the hosts
      ansible.builtin.include_role: {name: novacorrente.platform.tls, tasks_from: state_load.yml, rolespec_validate: false}
      run_once: true
