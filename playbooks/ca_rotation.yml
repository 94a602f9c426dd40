---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces the private CA while the API serves: all hosts and clients trust the new one beside the old, then it issues all certificates, then the old one is
# forgotten. Each phase is a converge like any other, and complete on all members before the next. Which phase comes next follows from the PKI directory: a run
# that was killed is finished by running this again, and once nothing is left to finish, running it again begins another rotation.
#   ansible-playbook playbooks/ca_rotation.yml -i inventories/prod
# Phases 1 and 3 restart all nodes of MinIO at once: S3 is away for some 15 seconds each time.
# Clients outside the platform that hold a copy of ca.crt need both certificates before phase 2, and servers outside that show a certificate of it, such as a
# repository at another site, one of the new CA before phase 3. With -e ca_rotation_pause=true the rotation stays in phase 1: see to both, then run this again
# without it.
- name: Begin with the next CA unless one is on its way
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: none

- name: Have everybody trust both
  import_playbook: site.yml

- name: Have the new CA issue once everybody trusts it
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: trust

- name: Hand out certificates of the new CA
  import_playbook: site.yml

- name: Forget the old CA once nobody shows a certificate of it
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: leaves

- name: Have everybody trust the new one only
  import_playbook: site.yml

- name: Put the old CA's key aside
  import_playbook: internal/ca_phase.yml
  vars:
    tls_completed_phase: forget
# Or a recovery would bring back that key, and a rotation that has not come to its end.
- name: Bring the CA as it is now into escrow
  import_playbook: backup_host.yml
