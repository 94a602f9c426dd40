---
# SPDX-License-Identifier: GPL-3.0-or-later
# Validates the inventory and the hosts, then rolls out one tier or application.
#   ansible-playbook playbooks/rolling_update.yml -i inventories/prod -e tier=redis
#   ansible-playbook playbooks/rolling_update.yml -i inventories/prod -e tier=redis -e platform_restart=redis
# Options:
# - `tier` (required): a tier or an application.
# - `platform_restart`: restart the members of this tier, even if nothing has changed.
# - `deploy_overwrite`: `true` deploys this checkout although it lacks what was deployed last.
# - `recovery_point_skip`: `true` migrates and starts a release even if no recovery point can be made before it.
# - `test_release_skip`: `true` deploys a release without the test that its application requires.
#
# The `rollout_*` variables of the role rollout apply, such as `rollout_policy` and `rollout_probe`.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Validate, and roll the tier
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: rolling update
    options_needed: [tier]
    rollout_only: "{{ tier | default('') }}"
