---
# SPDX-License-Identifier: GPL-3.0-or-later
__volume_backup_state: /var/lib/platform-volumes
__volume_backup_units: [platform-volumes.socket, platform-volumes-finish.path]

# The trees of files that read the applications. If only those have changed, the engine writes the trees that are due.
__volume_backup_due_trees: >-
  {{ ['volume_backup'] if inventory_hostname in __platform_catalog.volume_backup.hosts | default([]) else [] }}
__volume_backup_app_trees:
  volume_backup:
    program: volumes
    modes:
      etc/platform-volumes/settings.json: "0600"
      etc/platform-volumes/tls.pem: "0600"
    directories:
      - {path: "{{ __volume_backup_state }}", mode: "0700"}
    reactions:
      - paths: [^/etc/systemd/]
        command: "{{ ['/bin/sh', '-c', 'systemctl enable $0 $1 && systemctl restart $0 $1'] + __volume_backup_units }}"
        holds: >-
          {{ ['/bin/sh', '-c', 'systemctl is-active --quiet $0 && systemctl is-active --quiet $1']
             + __volume_backup_units }}
