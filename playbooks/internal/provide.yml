---
# SPDX-License-Identifier: GPL-3.0-or-later
# Provides one service. In: service, the role and its group. A part for other hosts has service_hosts, service_tasks, and tier, which names its certificate.
- name: Begin the run
  import_playbook: begin.yml

- name: Provide the service
  # The first lookup aligns the inventory of a job of AWX with the project.
  hosts: "{{ lookup('novacorrente.platform._hosts', 'none') }},\
    {{ lookup('novacorrente.platform._rollout', 'with_standby', hosts=service_hosts) }}"
  gather_facts: false
  become: true
  vars:
    tier: "{{ service }}"
    service_hosts: "{{ (groups | default({}))[service | default('')] | default([]) }}"
  tasks:
    - name: Provide the service
      ansible.builtin.import_tasks: tasks/service.yml
      when: inventory_hostname in service_hosts
