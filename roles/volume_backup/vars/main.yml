---
# SPDX-License-Identifier: GPL-3.0-or-later
__volume_backup_state: /var/lib/platform-volumes
__volume_backup_units: [platform-volumes.socket, platform-volumes-finish.path]
# The backup host uses a part of the same package.
__volume_backup_sources: "{{ query('ansible.builtin.fileglob', role_path ~ '/../backup/files/platform_volumes/*.py') | sort }}"
__volume_backup_paths: "{{ __volume_backup_sources | map('regex_replace', '^.*/files/', 'usr/local/lib/platform/') }}"
