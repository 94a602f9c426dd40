---
# SPDX-License-Identifier: GPL-3.0-or-later
# Audits all hosts with Lynis, ssh-audit, a TLS check and connections between them, and writes one report. It fails on a finding without an exception.
#   ansible-playbook playbooks/audit.yml -i inventories/prod
# It installs the packages lynis, which brings a daily timer, and ssh-audit. The `host_audit_*` variables of the role host apply.
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Audit the hosts
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Audit the hosts
      block:
        - name: Run the audit
          ansible.builtin.include_role:
            {name: novacorrente.platform.host, tasks_from: audit.yml, rolespec_validate: false}
      always:
        - name: Add the report to the job's artifacts
          ansible.builtin.import_tasks: internal/tasks/job_report.yml
