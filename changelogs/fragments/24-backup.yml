---
minor_changes:
  - backup - a Neo4j that applications write to directly is backed up, drilled and restored (``restore_tier=neo4j``). Community is paused briefly, not stopped.
  - backup - what is backed up follows from the tier descriptors and includes the buckets of applications. Any subset of the data tiers works.
bugfixes:
  - backup - drills and restores count documents in the restored MongoDB. They failed with mongorestore 100.16 and newer, whose log quotes names.
  - backup - restic is no longer ended, and its repository no longer called damaged, a minute after an error from which it had recovered.
  - backup - a drill aggregates the backup chain of Neo4j Enterprise before the consistency check, which reads no differential backup.
