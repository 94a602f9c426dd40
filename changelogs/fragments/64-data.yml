---
minor_changes:
  - >-
    restore - it ends with sentences that say what came back, what is lost and how to undo it.
    ``restore_json=true`` or ``corrente restore --json`` prints the former JSON.
  - >-
    backup - a repository on a nearly full disk is thinned out, and then takes no more snapshots, while the other
    repositories still do.
  - >-
    applications - ``corrente rename`` and the key ``data_name`` rename an application with its data. Settings that
    would let one go on without its data are refused, unless ``leave_data`` names it. ``status`` lists data without an
    application, and they stay in the backups.
  - >-
    restore - applications that use the data are stopped, and visitors get the maintenance page, until all stores are
    back. This also applies to ``rebuild.yml`` and ``disaster_recovery.yml``. ``restore_online=true`` lets them run.
security_fixes:
  - >-
    copies - ``copies.outgoing`` no longer applies to release tests, drills and previews with ``mask: false``, whose
    data are not masked. List the servers that these may reach in ``copies.outgoing_unmasked``.
bugfixes:
  - >-
    redis - a restart of the queue dropped the transactions and scripts in its append-only file, and could put later
    writes into another application's database. This lost data on one host, and wherever all members had stopped.
  - >-
    applications - a worker could get its new code before the migration of the application with which it shares a
    build, an image or a database.
  - >-
    applications - ``corrente deploy APP`` repeated the failed release of another application.
  - >-
    applications - a removed one lost its Redis account while it still served. The account now stays with its data.
  - >-
    probe - it asks every route that is served before or after a rollout, and follows one that moves. A report no
    longer says "Succeeded" if a route was not measured.
  - >-
    backup - after a clock was ahead, a restore of PostgreSQL could end early without an error, a snapshot with a future
    date stayed the newest, and objects with a future date were in no backup.
  - >-
    backup - a refused key counted as a missing repository, so an older backup could be restored silently. Each
    repository that cannot be listed is now named, and fails a drill.
  - >-
    backup - pruning no longer stops with ``TOO_MANY`` after a pause, or with ``FUTURE``. It removes at most 60 % of the
    snapshots in one night. ``status`` shows why it has failed.
  - >-
    tls - after a clock was ahead, a host kept certificates that were not valid yet.
  - >-
    redis - if the Sentinels took more than 12 seconds for a planned change of the master, the old master took writes
    again, which the change then discarded.
  - >-
    applications - a release that got another database, bucket or Redis number, or dropped a service, took the rights
    from the old release while that still served.
