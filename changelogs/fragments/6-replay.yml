---
minor_changes:
  - backup - a restore of MongoDB replays the oplog faster, as it no longer waits for the disk after each entry.
