---
# SPDX-License-Identifier: GPL-3.0-or-later
# Saves the CA and the record of verified backups, before any host depends on a change. The play has no hosts without platform_state_hosts.
- name: Save the CA on the hosts
  hosts: "{{ lookup('novacorrente.platform.state', 'kept') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Save the CA on the hosts
      ansible.builtin.include_role: {name: novacorrente.platform.tls, tasks_from: state_save.yml, rolespec_validate: false}
      run_once: true
