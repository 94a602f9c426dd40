---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Issue certificates on the controller
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: false
  roles:
    - role: novacorrente.platform.tls
