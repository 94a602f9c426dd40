---
major_changes:
  - The volumes of applications are backed up every 15 minutes if the inventory has the group ``backup``. They are part of drills, alerts, the status and
    disaster recovery. SQLite files are copied consistently. Check the free space of the backup hosts before you update, and exclude a volume by setting its
    key ``backup`` to ``false``. Hosts of applications get rsync, and open port 6364 to the backup hosts.
minor_changes:
  - A volume's ``before_backup`` names a command that makes a consistent copy first.
  - restore - ``restore_tier=volumes`` with ``restore_only=APPLICATION/VOLUME`` restores one volume.
  - validate - ``APP_VOLUME_NO_BACKUP`` warns of a volume in an inventory without the group ``backup``.
