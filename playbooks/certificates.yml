---
# SPDX-License-Identifier: GPL-3.0-or-later
# Renews the certificates that are due, including the public ones, and gives each host new certificates for its future renewals.
# The hosts renew by themselves, so it needs no schedule.
#   ansible-playbook playbooks/certificates.yml -i inventories/prod
# It refuses an inventory whose variable files have changed since the last deployment.
# The run fails and names each member that keeps an old certificate.
#
# A tier that has to wait, as a single member does until somebody announces its restart, does not hold up the others.
- name: Issue the certificates, and hand them to the members
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: renewal
    rollout_renews: true
    options_no_tier: this playbook is about all tiers, and rolling_update.yml updates one

- name: Order the public certificates, and hand theirs to the backup hosts
  import_playbook: internal/run.yml
  vars: {rollout_sequence: services, rollout_goes_on: true, certificates_required: true}

# They would expire while nobody looks.
- name: Report the certificates that have to wait
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  vars: {rollout_renews: true}
  tasks:
    - name: Report the certificates that have to wait
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems + tls_leaves.waiting | default([]) + lookup('novacorrente.platform._rollout', 'old_certificates')
          | product([' on ' ~ inventory_hostname ~ ' keeps its old certificate, as another change waits there, too: run site.yml.']) | map('join') }}"

- name: Report and release the lock
  import_playbook: internal/close.yml
