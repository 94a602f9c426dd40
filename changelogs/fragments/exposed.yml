---
breaking_changes:
  - >-
    ``init`` gives each new project and environment a vault password of its own, and prints its file. It used
    ``~/.config/novacorrente/<init_name>/vault-password`` for all. Existing vaults keep their password and its file. A
    script that expects that path for a new project must set ``PLATFORM_VAULT_PASSWORD_FILE``. To separate two existing
    projects, change the path in the ``tools/vault-password`` of one, after ``ansible-vault rekey
    --new-vault-password-file`` with a new file at that path.
bugfixes:
  - >-
    A drill fails if a page that works in production ends with an error such as 404, or in a dead redirect, on the
    restored data. That needs no ``probe``.
  - The alert ``BackupLate`` no longer fires between the backups of a rare schedule in ``backup_schedules``.
security_fixes:
  - >-
    The edge hides the path of ``metrics`` and routes with ``hidden`` in all spellings, such as ``/METRICS``,
    ``/metrics/`` and ``/metrics;a``. For such an application it also answers 404 to a path with the segment ``..``. A
    Kubernetes Gateway hides the common cases of ``metrics``, with and without a trailing slash.
