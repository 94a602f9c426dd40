---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Read the releases of the members
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  strategy: ansible.builtin.free
  tasks:
    - name: Read the releases of the member
      ansible.builtin.include_role: {name: "{{ lookup('novacorrente.platform.rollout', 'recall') }}", tasks_from: recall.yml}
      loop: "{{ lookup('novacorrente.platform.rollout', 'mine') | map(attribute='tier') }}"
      loop_control: {loop_var: rollout_tier}
