---
bugfixes:
  - >-
    A drill fails if a page that works in production ends with an error such as 404, or in a redirect loop, on the
    restored data. That needs no ``probe``.
  - The alert ``BackupLate`` no longer fires between the backups of a rare schedule in ``backup_schedules``.
