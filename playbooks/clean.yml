---
# SPDX-License-Identifier: GPL-3.0-or-later
# Removes the images that no kept release needs, from the hosts and the registry. Every rollout does that too, but validation refuses one on a full disk.
#   ansible-playbook playbooks/clean.yml -i inventories/prod
- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_whole: true, options_no_tier: "this playbook is about all tiers"}

- name: Read the releases of the members
  import_playbook: internal/releases.yml

- name: Clean, and release the lock
  import_playbook: internal/close.yml
  vars: {rollout_cleans: true}
