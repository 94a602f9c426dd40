---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Prepare the container engine
  hosts: "{{ lookup('novacorrente.platform.hosts', 'changed') }}"
  gather_facts: false
  become: true
  roles:
    - role: novacorrente.platform.docker
