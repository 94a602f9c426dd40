---
# SPDX-License-Identifier: GPL-3.0-or-later
# Provides what the tiers need beside them. In: service, the role and its group; service_told_later, where close.yml follows, which releases the lock
# and tells people. A role can have a part for other hosts: service_hosts, service_tasks, and tier, which names it and its certificate.
- name: Begin the run
  import_playbook: begin.yml

- name: Provide the service
  # Another host beside those of the service: a play that loses all of its hosts ends the run, and nothing would be told or released.
  hosts: "{{ (service_hosts + service_beside[:1]) | join(',') if service_hosts else lookup('novacorrente.platform.hosts', 'none') }}"
  gather_facts: false
  become: true
  vars_files: [../../roles/rollout/vars/main.yml]
  vars:
    tier: "{{ service }}"
    service_hosts: "{{ (groups | default({}))[service | default('')] | default([]) }}"
    service_beside: "{{ lookup('novacorrente.platform.hosts', 'names') | reject('in', service_hosts) | list }}"
    service_problem: "{{ tier }} on {{ inventory_hostname }}: {{ __rollout_cause }}"
  tasks:
    - name: Provide the service
      when: inventory_hostname in service_hosts
      block:
        - name: Provide the service on the host
          ansible.builtin.include_role:
            name: "novacorrente.platform.{{ service }}"
            tasks_from: "{{ service_tasks | default('main') }}"
      rescue:
        - name: Note what went wrong
          ansible.builtin.set_fact:
            rollout_problems: "{{ rollout_problems | default([]) + [service_problem] }}"

        - name: End with an error where nobody tells it later
          ansible.builtin.fail:
            msg: "{{ service_problem }}"
          when: not service_told_later | default(false)
