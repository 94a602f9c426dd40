---
# SPDX-License-Identifier: GPL-3.0-or-later
# Updates the encrypted copy of the secrets and of the hosts' records beside the backups. It needs `backup_escrow_recipient`.
#   ansible-playbook playbooks/escrow.yml -i inventories/prod
# Every deployment does the same.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Update the escrow under the lock
  import_playbook: internal/run.yml
  vars: {rollout_sequence: escrow, options_no_tier: the escrow is about all tiers}
