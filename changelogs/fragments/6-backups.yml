---
major_changes:
  - backup - the new group ``backup`` keeps encrypted, append-only backups of MongoDB, MinIO, Redis' queue and Neo4j, and tests a restore monthly. It needs
    ``backup_encryption_password``, ``backup_server_password``, and for its tiers ``backup_mongodb_password``, ``backup_minio_secret_key`` and
    ``backup_redis_password``.
  - New playbooks are ``backup.yml``, ``restore.yml``, ``restore_beside.yml``, ``restore_drill.yml`` and ``disaster_recovery.yml``.
minor_changes:
  - backup - covers any subset of the data tiers, the buckets of applications, and a Neo4j that applications write to directly.
  - backup - ``backup_extra_repositories`` copies snapshots to other sites or S3. ``backup_escrow_recipient`` stores the inventory, secrets and CA with them.
  - minio - ``minio_replication`` replicates buckets to another deployment.
bugfixes:
  - backup - drills and restores work with mongorestore 100.16 and newer, and with collection names that are long or have spaces.
  - backup - a repository is no longer reported as damaged after an error from which restic recovered.
  - backup - a drill of Neo4j Enterprise aggregates the backup chain before the consistency check.
security_fixes:
  - backup - a compromised backup host cannot have true snapshots pruned by adding false ones, or make a restore write outside its directory.
  - backup - the temporary servers of a drill or restore require a password.
known_issues:
  - Neo4j Enterprise, including its backup and restore, is tested only against stand-ins.
