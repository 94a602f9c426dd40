---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Prepare the hosts
  hosts: "{{ lookup('novacorrente.platform.hosts', 'changed') }}"
  gather_facts: false
  become: true
  roles:
    - role: novacorrente.platform.host
