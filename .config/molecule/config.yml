---
# Shared by all scenarios. Each runs on a copy of inventories/prod, with the hosts and groups of its platform.yml.
prerun: false
dependency:
  name: galaxy
  enabled: false
ansible:
  executor:
    backend: ansible-playbook
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/.lab/molecule-${MOLECULE_SCENARIO_NAME}
  env:
    # The product's own configuration instead of one that Molecule writes.
    ANSIBLE_CONFIG: ${MOLECULE_PROJECT_DIRECTORY}/ansible.cfg
    ANSIBLE_VAULT_IDENTITY_LIST: platform@${MOLECULE_PROJECT_DIRECTORY}/tools/vault-password
    PLATFORM_VAULT_PASSWORD_FILE: ${MOLECULE_PROJECT_DIRECTORY}/.lab/vault-password
    # site.yml creates no vault in a CI job, which would lose it. This one goes with its hosts.
    CI: "false"
    # Molecule reads the changed tasks from this format.
    ANSIBLE_STDOUT_CALLBACK: ansible.builtin.default
  playbooks:
    create: ../steps/create.yml
    converge: ../../playbooks/site.yml
    destroy: ../steps/destroy.yml
verifier:
  name: testinfra
  directory: tests
  env:
    PLATFORM_VAULT_PASSWORD_FILE: ${MOLECULE_PROJECT_DIRECTORY}/.lab/vault-password
  options:
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/.lab/molecule-${MOLECULE_SCENARIO_NAME}
scenario:
  test_sequence: [destroy, create, converge, idempotence, verify, destroy]
  create_sequence: [create]
  converge_sequence: [create, converge]
  check_sequence: [create, check]
  destroy_sequence: [destroy]
