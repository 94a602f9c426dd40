---
# SPDX-License-Identifier: GPL-3.0-or-later
# Members that were started for a former address serve nobody, and no gate could find them healthy.
# The rollout starts them again with their data.
- name: Clear the members of a former address
  any_errors_fatal: true
  vars: {__address: "{{ validate_checked.hosts[inventory_hostname].address }}"}
  block:
    - name: Say what has changed
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} had the address {{ validate_asked.former_address }}, and has {{ __address }} now.
          Its members start again. Their earlier releases can no longer be rolled back to.

    - name: Remove their containers
      novacorrente.platform._former_address:
        {root: "{{ validate_checked.hosts[inventory_hostname].root }}", address: "{{ __address }}"}

    - name: Forget the host key of the former address
      ansible.builtin.known_hosts:
        {path: "{{ inventory_dir }}/.known_hosts", name: "{{ validate_asked.former_address }}", state: absent}
      delegate_to: localhost
      become: false
      vars:
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      throttle: 1
      failed_when: false
      when: validate_asked.former_address not in groups['all'] | novacorrente.platform.addresses(hostvars)
