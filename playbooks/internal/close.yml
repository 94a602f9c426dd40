---
# SPDX-License-Identifier: GPL-3.0-or-later
# Releases the lock, notifies people, and fails the run if there were problems.
- name: Close the rollout
  import_playbook: run.yml
  vars: {rollout_sequence: closing, rollout_goes_on: true}
  # open.yml has taken the lock, whichever tags were asked for.
  tags: [always]
