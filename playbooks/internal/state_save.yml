---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Save the CA on the hosts
  hosts: "{{ lookup('novacorrente.platform.state', 'kept') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Save the CA on the hosts
      ansible.builtin.import_tasks: ../../roles/tls/tasks/state_save.yml

    - name: Keep the reports of a job too
      ansible.builtin.import_tasks: tasks/job_report.yml
