---
# SPDX-License-Identifier: GPL-3.0-or-later
# After the edge has been rolled: orders the public certificates, and warns of every renewal that fails.
# With certificates_required, a failure also fails the run. A name that waits for its DNS never does.
- name: Order the public certificates
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  ignore_unreachable: true
  vars_files: [../../roles/rollout/vars/main.yml]
  tasks:
    - name: Order the public certificates
      when: tls_acme_directory | default('') | length > 0
      block:
        - name: Order them on the edge hosts
          ansible.builtin.include_role: {name: novacorrente.platform.tls, tasks_from: acme.yml, rolespec_validate: false}
      rescue:
        - name: Note what went wrong
          ansible.builtin.set_fact:
            rollout_problems: "{{ rollout_problems | default([]) + ['public certificates on ' ~ inventory_hostname ~ ': ' ~ __rollout_cause] }}"

    - name: Report the certificates that are missing or were not renewed
      when: certificates_lines | length > 0
      vars:
        certificates_report: "{{ tls_public if tls_public.problems is defined else tls_renewal | default({}) }}"
        certificates_problems: "{{ [inventory_hostname ~ ': '] | product(certificates_report.problems | default([])) | map('join') | list }}"
        certificates_lines: "{{ [certificates_problems, certificates_report.notes | default([])] | flatten }}"
      block:
        - name: Warn of the certificates that are missing or were not renewed
          ansible.builtin.debug:
            msg: "{{ ['WARNING: '] | product(certificates_lines) | map('join') | list }}"

        - name: Fail the run for a renewal that failed
          ansible.builtin.set_fact:
            rollout_problems: "{{ rollout_problems | default([]) + certificates_problems }}"
          when: certificates_required | default(false)
