---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates the platform's project, inventories, credentials, job templates, schedules and workflow in AWX (docs/awx.md). Needs no inventory.
# Run it in the project's directory, where it checks that each environment's inventory can work in a job.
#   ansible-playbook playbooks/awx.yml -e @awx-settings.yml
- name: Configure AWX
  hosts: localhost
  connection: local
  gather_facts: false
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
    ansible_become: false
  roles:
    - role: novacorrente.platform.awx
