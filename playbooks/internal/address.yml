---
# SPDX-License-Identifier: GPL-3.0-or-later
# Such members serve nobody, and no gate could find them healthy. The rollout starts them again with their data.
- name: Clear the members that were started for a former address
  hosts: "{{ lookup('novacorrente.platform.rollout', 'readdressed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Say what has changed
      ansible.builtin.debug:
        msg: >-
          {{ inventory_hostname }} had the address {{ validate_asked.former_address }}, and has {{ __platform_ip }} now.
          Its members start again. Their earlier releases can no longer be rolled back to.

    - name: Remove their containers
      novacorrente.platform.former_address: {root: "{{ platform_root }}", address: "{{ __platform_ip }}"}

    - name: Forget the host key of the former address
      ansible.builtin.known_hosts: {path: "{{ inventory_dir }}/.known_hosts", name: "{{ validate_asked.former_address }}", state: absent}
      delegate_to: localhost
      become: false
      vars:
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      throttle: 1
      failed_when: false
      when: validate_asked.former_address not in groups['all'] | novacorrente.platform.addresses(hostvars)
