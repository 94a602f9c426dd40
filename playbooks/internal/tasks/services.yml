---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide the public certificates and the backups
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  block:
    - name: Wait for the load balancer
      ansible.builtin.include_role:
        name: novacorrente.platform.probe
        tasks_from: load_balancer.yml
        rolespec_validate: false
        apply: {run_once: true}
      run_once: true
      when: edge_load_balancer_networks | default([]) | length > 0 and handed.succeeded and not ansible_check_mode

    - name: Order the public certificates
      ansible.builtin.import_tasks: service.yml
      vars: {service: tls, service_tasks: acme, tier: public certificates}
      when: tls_acme_directory | default('') | length > 0
      ignore_unreachable: true

    - name: Report the certificates that are missing or were not renewed
      ansible.builtin.import_tasks: certificates_report.yml

    - name: Say that the site is live
      novacorrente.platform._rollout_run: {do: live}
      run_once: true
      when: handed.is_first and handed.succeeded and __probe_unreached | default([]) | length == 0

    - name: Provide the backup agent for volumes
      ansible.builtin.import_tasks: service.yml
      vars: {service: volume_backup}
      when: inventory_hostname in lookup('novacorrente.platform._catalog').volume_backup.hosts | default([])

    - name: Provide monitoring in the first deployment
      ansible.builtin.include_tasks: monitoring.yml
      when: handed.is_first

    - name: Provide the backups
      ansible.builtin.import_tasks: service.yml
      vars: {service: backup}
      when: "'backup' in group_names"
