---
# SPDX-License-Identifier: GPL-3.0-or-later
# Renews what is due, the public certificate too, and has each tier take it up. Meant to be run daily by the controller's scheduler: tiers only
# reload, whatever else the inventory asks for there waits for site.yml. The registry, Prometheus and the backup hosts get all that it asks for,
# new passwords too, which those at the other end do not have before site.yml: run that at once after a change of a secret.
- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_no_tier: "this playbook is about all tiers, and rolling_update.yml updates one"}

- name: Issue certificates of the private CA
  import_playbook: tls.yml

- name: Obtain the public certificate of the edge
  hosts: "{{ lookup('novacorrente.platform.catalog').values() | selectattr('kind', 'eq', 'edge') | map(attribute='hosts') | flatten | join(',') or 'nobody' }}"
  gather_facts: false
  become: false
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Obtain the public certificate
      block:
        - name: Ask its authority for it
          ansible.builtin.include_role:
            name: novacorrente.platform.tls
            tasks_from: acme.yml
      rescue:
        # The certificates of the private CA are handed over all the same.
        - name: Note what went wrong
          ansible.builtin.set_fact:
            rollout_problems: ["The public certificate was not obtained: {{ __rollout_cause }}"]
          when: inventory_hostname == ansible_play_hosts_all | first

- name: Hand its certificate to the registry
  import_playbook: registry.yml
  vars: {service_told_later: true}

- name: Hand their certificates to the exporters and Prometheus
  import_playbook: prometheus.yml
  vars: {service_told_later: true}

- name: Hand their certificates to the backup hosts
  import_playbook: backup_host.yml
  vars: {service_told_later: true}

# A tier that has to wait, as a single member does until somebody announces its restart, does not keep the others from their certificates.
- name: Stage the certificates with all members
  import_playbook: internal/prepare.yml
  vars: &renewal {rollout_renews: true}

- name: Hand their certificates to the members
  import_playbook: internal/roll.yml
  vars: *renewal

# They would expire while nobody looks.
- name: Report the certificates that have to wait
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  vars: *renewal
  tasks:
    - name: Report the certificates that have to wait
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems + tls_leaves.waiting | default([]) + lookup('novacorrente.platform.rollout', 'old_certificates')
          | product([' on ' ~ inventory_hostname ~ ' keeps its old certificate, as another change waits there, too: run site.yml.']) | map('join') }}"

- name: Report and release the lock
  import_playbook: internal/close.yml
