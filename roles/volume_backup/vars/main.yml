---
# SPDX-License-Identifier: GPL-3.0-or-later
__volume_backup_state: /var/lib/platform-volumes
__volume_backup_units: [platform-volumes.socket, platform-volumes-finish.path]
