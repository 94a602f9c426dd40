---
# The engine of one host, and the registry that it pulls from.
ansible:
  playbooks:
    prepare: ../steps/prepare.yml
    converge: converge.yml
scenario:
  test_sequence: [destroy, create, prepare, converge, idempotence, verify, destroy]
  converge_sequence: [create, prepare, converge]
