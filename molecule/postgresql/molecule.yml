---
# Tier postgresql, see .config/molecule/config.yml. The lab's inventory has no PostgreSQL, so this runs on the hosts of tests/e2e/postgresql.
# `make test-postgresql` includes it. To run it alone: E2E_KEEP=1 make test-postgresql K=migrated; tools/check-molecule postgresql
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/.lab/e2e-postgresql
        - --extra-vars=tier=postgresql
verifier:
  options:
    ansible-inventory: ${MOLECULE_PROJECT_DIRECTORY}/.lab/e2e-postgresql
