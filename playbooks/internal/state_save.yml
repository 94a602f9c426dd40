---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Save the CA on the hosts
  hosts: "{{ lookup('novacorrente.platform._state', 'kept') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Save the CA on the hosts
      novacorrente.platform._rollout_run: {do: save_authority}
      become: true
      run_once: true

    - name: Keep the reports of a job too
      ansible.builtin.import_tasks: tasks/job_report.yml
