---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces secrets by new random values while the platform serves, and writes them into the inventory's vault or SOPS file.
#   ansible-playbook playbooks/rotate_secrets.yml -i inventories/prod -e rotate_secrets=redis_admin_password,mongodb_admin_password
# There are four steps, each a run of `site.yml`: accept the new secrets, use them, refuse the old ones, and remove old logins. A step with nothing to do
# restarts nothing. The file of secrets records the step: after an interruption, run the playbook again. Commit that file afterwards.
#
# Options:
# - `rotate_secrets`: the names of the secrets, separated by commas. Not needed to finish an interrupted rotation. `docs/guides/secrets.md` has the exceptions.
- name: Begin or resume the rotation
  import_playbook: internal/secret_step.yml
  vars: {rotation_step: begin}

- name: Accept the new secrets
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Go to step 2
  import_playbook: internal/secret_step.yml
  vars: {rotation_step: next}

- name: Use the new secrets
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Go to step 3
  import_playbook: internal/secret_step.yml
  vars: {rotation_step: next}

- name: Refuse the old secrets
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: Go to step 4
  import_playbook: internal/secret_step.yml
  vars: {rotation_step: next}

- name: Remove the old logins
  import_playbook: internal/deploy.yml
  vars: {__keeps_code: true}

- name: End the rotation
  import_playbook: internal/secret_step.yml
  vars: {rotation_step: end}
