---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes the lock, and undoes what a dead rollout has left, for a playbook with plays of its own. close.yml is its end.
- name: Open the rollout
  import_playbook: run.yml
  vars: {rollout_sequence: opening}
  tags: [always]
