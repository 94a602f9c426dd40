---
# The whole platform. The check must succeed on what is there, be it bare hosts. That a second run, dry or not, changes nothing and restarts nothing is
# shown by tests/e2e/operations/test_second_run.py.
ansible:
  executor:
    args:
      ansible_playbook:
        - --inventory=${MOLECULE_PROJECT_DIRECTORY}/inventories/lab
  playbooks:
    converge: ../../playbooks/site.yml
verifier:
  name: testinfra
  additional_files_or_dirs:
    # What the roles' own scenarios verify, once more on the whole.
    - ../../*/tests/test_*.py
scenario:
  test_sequence: [create, check, converge, verify]
  create_sequence: [create]
  converge_sequence: [create, converge]
  destroy_sequence: [destroy]
