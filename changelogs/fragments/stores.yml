---
bugfixes:
  - >-
    redis - an empty queue waits for as long as a server that may have the data is stopped. It used to start after
    ``redis_start_patience``, and erased that server's data. With several members, the first deployment restarts the
    Sentinels one at a time, and no server.
  - >-
    backup - a restore of one database left TimescaleDB's hypertables unable to take rows.
  - >-
    backup - changed tags of an object are backed up and restored. A moment is marked as not exact if a bucket without
    versioning has changed after it.
  - >-
    backup - a clock that stays ahead no longer makes retention delete the daily and older snapshots after two days.
  - >-
    rollback - it is refused if PostgreSQL's old image lacks an extension that a database uses.
minor_changes:
  - >-
    prometheus - the alert ``ImageScanMissed`` fires if the scheduled scan of the images stops running.
breaking_changes:
  - >-
    mongodb, minio, neo4j - deleting an entry that you have added to ``mongodb_users``, ``minio_users`` or
    ``neo4j_users`` removes its user, whose login used to stay. A user whose entry you deleted before the upgrade still
    needs ``state: absent`` once.
