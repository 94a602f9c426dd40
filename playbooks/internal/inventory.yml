---
# For playbooks whose first play has only a group: without an inventory they would end with status 0.
- name: Check that the inventory has hosts
  hosts: "{{ lookup('novacorrente.platform.hosts', 'none') }}"
  gather_facts: false
  tasks: []

- name: Begin the run
  import_playbook: begin.yml
