---
minor_changes:
  - >-
    restore - it ends with sentences that say what came back, what is lost and how to undo it.
    ``restore_json=true`` or ``corrente restore --json`` prints the former JSON.
  - >-
    backup - a repository on a nearly full disk is thinned out, and then takes no more snapshots, while the other
    repositories still do.
security_fixes:
  - >-
    copies - ``copies.outgoing`` no longer applies to release tests, drills and previews with ``mask: false``, whose data
    are not masked. List the servers that these may reach in ``copies.outgoing_unmasked``.
bugfixes:
  - >-
    backup - after a clock was ahead, a restore of PostgreSQL could end early without an error, a snapshot with a future
    date stayed the newest, and objects with a future date were in no backup.
  - >-
    backup - a refused key counted as a missing repository, so an older backup could be restored silently. Each repository
    that cannot be listed is now named, and fails a drill.
  - >-
    backup - pruning no longer stops with ``TOO_MANY`` after a pause, or with ``FUTURE``. It removes at most 60 % of the
    snapshots in one night. ``status`` shows why it has failed.
  - >-
    tls - after a clock was ahead, a host kept certificates that were not valid yet.
