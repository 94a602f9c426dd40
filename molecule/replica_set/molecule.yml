---
# site.yml with a MongoDB replica set, on three hosts of its own. `make test` runs it.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/.lab/e2e-replica-set
  playbooks:
    converge: ../../playbooks/site.yml
verifier:
  name: testinfra
  directory: ../mongodb/tests
  additional_files_or_dirs:
    - ../../host/tests/test_*.py
    - ../../docker/tests/test_*.py
    - ../../tls/tests/test_*.py
    - ../../registry/tests/test_*.py
  options:
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/.lab/e2e-replica-set
scenario:
  test_sequence: [create, converge, idempotence, verify, destroy]
  create_sequence: [create]
  converge_sequence: [create, converge]
  destroy_sequence: [destroy]
