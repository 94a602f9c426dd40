---
major_changes:
  - >-
    postgresql - with ``platform_postgresql: true``, hosts of the group ``postgresql`` run a new tier with automatic failover, synchronous replication,
    backups and point-in-time restore. Applications get it by ``uses: {postgresql: {}}``. See ``docs/guides/move-to-postgresql.md``.
minor_changes:
  - Tier descriptors can name more than one port with metrics, in ``metrics.further_ports``.
