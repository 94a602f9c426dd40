---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install the backup agent for volumes
  novacorrente.platform.files: "{{ __volume_backup_app_trees.volume_backup }}"
  # A lost host must not keep the others from their backups. Each backup reports it.
  ignore_unreachable: true
  # After an update of the collection, only site.yml issues the first certificate.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
