---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the backup agent for volumes
  novacorrente.platform.files:
    program: volumes
    modes:
      etc/platform-volumes/settings.json: "0600"
      etc/platform-volumes/tls.pem: "0600"
    directories:
      - {path: "{{ __volume_backup_state }}", mode: "0700"}
    reactions:
      - paths: [^/etc/systemd/]
        command: "{{ ['/bin/sh', '-c', 'systemctl enable $0 $1 && systemctl restart $0 $1'] + __volume_backup_units }}"
        holds: "{{ ['/bin/sh', '-c', 'systemctl is-active --quiet $0 && systemctl is-active --quiet $1'] + __volume_backup_units }}"
  # A lost host must not keep the others from their backups. Each backup reports it.
  ignore_unreachable: true
  # After an update of the collection, only site.yml issues the first certificate.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
