---
breaking_changes:
  - >-
    site, rolling_update - no store or volume starts without its data if the checkout, a host or a repository knows of
    them, as on a server that was installed again. The refusal names the recovery, and the ``--leave-data`` that starts
    it empty and keeps its last backup. A first deployment also stops if a repository in ``backup_extra_repositories``
    cannot be listed.
  - >-
    backup - a bucket of MinIO that the inventory does not name is backed up, and a restore of all of MinIO replaces it
    too. To leave one out, list it in ``minio_buckets`` and not in ``backup_buckets``.
