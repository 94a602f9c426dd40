---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes the images that no kept release needs, from the hosts and the registry. Every rollout does that too, but validation refuses one on a full disk.
#   ansible-playbook playbooks/clean.yml -i inventories/prod
- name: Clean under the lock
  import_playbook: internal/run.yml
  vars:
    rollout_sequence: cleaning
    rollout_cleans: true
    options_whole: true
    options_no_tier: this playbook is about all tiers
