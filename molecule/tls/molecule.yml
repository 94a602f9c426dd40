---
# The CA, and the certificates of one host.
ansible:
  playbooks:
    prepare: ../steps/prepare.yml
    converge: ../../playbooks/tls.yml
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
  converge_sequence: [create, prepare, converge]
