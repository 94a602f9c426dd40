---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let visitors reach the applications that were held for a restore
  hosts: >-
    {{ lookup('novacorrente.platform.hosts', 'managed') if lookup('novacorrente.platform.rollout', 'is_holding')
       else 'nobody' }}
  gather_facts: false
  become: true
  tasks:
    - name: Remove the marks and the maintenance pages
      novacorrente.platform.rollout_run: {do: resume}
      run_once: true
