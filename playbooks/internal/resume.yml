---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Let visitors reach the applications that were held for a restore
  hosts: "{{ lookup('novacorrente.platform.rollout', 'to_resume') | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Remove the marks and the maintenance pages
      ansible.builtin.import_tasks: tasks/open.yml
      vars:
        hold_apps: "{{ lookup('novacorrente.platform.rollout', 'to_resume')[inventory_hostname] }}"
