---
breaking_changes:
  - >-
    site - a deployment starts no store without data if a repository has its backups, as on a server that was installed
    again. It names ``corrente recover``, and the ``--leave-data`` that starts the store empty. A first deployment also
    stops if a repository in ``backup_extra_repositories`` cannot be listed.
