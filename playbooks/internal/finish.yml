---
# SPDX-License-Identifier: GPL-3.0-or-later
# What needs the tiers: public certificates are ordered through the edge, and backups log in to the databases.
- name: Provide the public certificates and the backups
  hosts: "{{ 'nobody' if lookup('novacorrente.platform.rollout', 'services_unchanged') else lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars: {service_told_later: true, tier: "{{ service | default('') }}"}
  tasks:
    - name: Wait for the load balancer
      ansible.builtin.include_role:
        name: novacorrente.platform.probe
        tasks_from: load_balancer.yml
        rolespec_validate: false
        apply: {run_once: true}
      run_once: true
      when:
        - edge_load_balancer_networks | default([]) | length > 0
        - not ansible_check_mode and lookup('novacorrente.platform.rollout', 'succeeded')

    - name: Order the public certificates
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: tls, service_tasks: acme, tier: public certificates}
      when: tls_acme_directory | default('') | length > 0
      ignore_unreachable: true

    - name: Report the certificates that are missing or were not renewed
      ansible.builtin.import_tasks: ../../roles/tls/tasks/report.yml

    - name: Say that the site is live
      novacorrente.platform.rollout_run: {do: live}
      run_once: true
      when:
        - lookup('novacorrente.platform.rollout', 'is_first') and lookup('novacorrente.platform.rollout', 'succeeded')
        - __probe_unreached | default([]) | length == 0

    - name: Provide the backup agent for volumes
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: volume_backup}
      when: inventory_hostname in lookup('novacorrente.platform.hosts', 'names', role='novacorrente.platform.volume_backup')

    - name: Provide monitoring in the first deployment
      ansible.builtin.include_tasks: tasks/monitoring.yml
      when: lookup('novacorrente.platform.rollout', 'is_first')

    - name: Provide the backups
      ansible.builtin.import_tasks: tasks/service.yml
      vars: {service: backup}
      when: "'backup' in group_names"

# The role backup does this too, but it is skipped while only releases of applications change.
- name: Renew the drill's recipes
  hosts: "{{ lookup('novacorrente.platform.rollout', 'drilling') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Tell the drill how to start the new releases
      novacorrente.platform.app_copy: {do: drill_after_release}

- name: Save the CA on the hosts
  import_playbook: state_save.yml
