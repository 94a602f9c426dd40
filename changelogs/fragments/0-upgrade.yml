---
breaking_changes:
  - Hosts must run Debian 13. Ubuntu 24.04 is no longer supported, because its MongoDB and Redis clients are too old.
  - After you update the collection, run ``site.yml`` before ``certificates.yml``. It opens port 9110 for the exporter on each host, which replaces the one on
    port 9100 of the backup hosts. Rebuild the execution environment, which now has ``age``. Run ``make clean`` once on an older lab.
  - The first ``site.yml`` rolls out the edge, and restarts each Neo4j member once. The outbox applier is now the tier and Compose project ``applier``, with
    metrics on loopback port 9103. The certificates of the backup hosts are reissued once.
  - edge - update the running edge hosts before you add one, or put them into the group ``minio``. HAProxy now serves port 9000 on the virtual address only.
  - edge - the default limit of a request body is 1 MiB instead of 8 (``edge_max_body_mib``).
  - minio - a custom policy for the pipeline in ``minio_policies`` needs ``s3:DeleteObject`` on bronze, which now keeps three loads of each table.
  - redis - in a custom ``redis_acl``, give ``api`` the rule ``+wait``, so that a run is accepted only once a replica has it. A custom ``sentinel_username``
    of ``redis_gate`` needs ``+sentinel|sentinels``.
  - pipeline - ``#`` starts a comment in a CSV file only if the table's ``comment`` says so. A file in which quotes are text may need ``quote`` set to ``""``.
  - playbooks - ``tier_states`` of ``tier.yml`` is removed, and ``rollout_restart`` is now ``platform_restart``. Playbooks that are only imported have moved to
    ``playbooks/internal``.
  - playbooks - ``site.yml``, ``certificates.yml``, ``maintenance.yml`` and ``status.yml`` refuse ``-e tier=...``. ``status.yml`` and ``restore.yml`` refuse
    ``--limit``.
