---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces the private CA while the platform serves.
#   ansible-playbook playbooks/ca_rotation.yml -i inventories/prod
# There are three phases: trust both CAs, issue all certificates from the new CA, and remove the old CA. Each phase is a run of `site.yml`.
# Phases 1 and 3 restart all MinIO nodes together, so S3 is briefly unavailable.
#
# The PKI directory records the phase. Run the playbook again to finish an interrupted rotation. After a complete rotation, another run starts a new one.
#
# Options:
# - `ca_rotation_pause`: `true` stays in phase 1 until you run the playbook without it. Use the pause to give outside clients both CA certificates, and
#   outside servers (such as a remote backup repository) a certificate from the new CA.
- name: Create the next CA unless a rotation is in progress
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: none

- name: Trust both CAs everywhere
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Switch issuing to the new CA
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: trust

- name: Hand out certificates of the new CA
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Remove the old CA once no server uses it
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: leaves

- name: Trust only the new CA everywhere
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Put the old CA's key aside
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: forget
# Or a recovery would bring back that key, and a rotation that has not come to its end.
- name: Bring the CA as it is now into escrow
  import_playbook: backup_host.yml
