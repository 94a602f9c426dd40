---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sets up the backup hosts: repositories, timers and the escrow, and the agent for volumes beside the applications. It is part of `site.yml`.
#   ansible-playbook playbooks/backup_host.yml -i inventories/prod
#   ansible-playbook playbooks/backup_host.yml -i inventories/prod -e backup_paused=true
# Options:
# - `backup_paused`: `true` stops all backup timers, including the one that removes old snapshots. Set it in the inventory to keep them stopped.
- name: Provide the backup agent for volumes
  import_playbook: internal/provide.yml
  vars:
    service: volume_backup
    service_hosts: "{{ lookup('novacorrente.platform._hosts', 'names', role='novacorrente.platform.volume_backup') }}"

- name: Provide the backups
  import_playbook: internal/provide.yml
  vars: {service: backup}

- name: Save the CA on the hosts
  import_playbook: internal/state_save.yml
