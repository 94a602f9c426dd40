---
security_fixes:
  - >-
    corrente secrets set - it stores each variable of the platform for the platform. ``backup_s3_access_key`` went to
    the only application before. The warning ``SECRET_MISPLACED`` names an application that has such a secret.
minor_changes:
  - corrente backups - it shows whether each further repository, such as a bucket, has the newest backup.
  - >-
    Compose files, .env files and the inventory's YAML files have limits of size, nesting and aliases, which
    ``docs/reference/files.md`` lists. The imports of large files are much faster.
  - >-
    corrente secrets set - without ``--app`` it refuses an unknown name in small letters, and a secret of the platform
    in capitals. With ``--app`` it refuses the name of a secret of the platform, which ``env import`` skips.
bugfixes:
  - corrente secrets set - it stores a missing password of the platform, as validation advises.
  - >-
    corrente init - it imports the Compose file before it asks for the vault's password, and also if the images cannot
    be locked. When it is ended, it says what it has written.
  - >-
    init - it refuses a virtual address that another answer names, or that a host knows as its own, its gateway's or
    the operator's.
  - A stray file in the inventory's directory no longer becomes a host. The run stops, or warns if it cannot tell.
  - A file of the inventory in UTF-16 or Windows-1252 is refused with its name, the cause and the fix.
