---
minor_changes:
  - init - asks for an S3 bucket for a copy of the backups (``init_backup_url``).
    A project without a database also gets a backup host, if that has 2 GiB of memory.
  - Validation (``BACKUP_SAME_HOST``) and ``status.yml`` warn if the only backup is on the host that has the data. The status also shows a failed copy.
  - backup - keeps one snapshot a month for a year, and one a year for three years, unless the inventory sets ``backup_keep.weekly_days``.
    Set that to 90 to go on deleting all backups after 90 days.
  - backup - ``backup_s3_prune`` applies the retention to repositories in S3, and ``backup_s3_region`` names their region.
  - An entry of ``uses`` with a ``url`` names PostgreSQL, MongoDB, Redis, Neo4j or S3 outside the platform.
bugfixes:
  - container_gate - also checks the free space of containerd's directory, where Docker 29 stores images.
  - backup - the escrow lacked the CA, without an error, if the controller's ``tar`` was not GNU's or failed. Run ``site.yml`` to write a new one.
  - backup - a changed escrow reaches the other repositories with the next backup, and no longer only at night.
