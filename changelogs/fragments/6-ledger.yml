---
minor_changes:
  - backup - a drill names the newest entry of the ledger that all restored stores have, and fails where a store has none of the 15 minutes before its backup.
  - backup - C(platform_backup_memory_bytes) counts the backup's own process, too.
