---
minor_changes:
  - >-
    mongodb - ``mongodb_replication_settings`` halves the election and heartbeat timeouts by default, so writes resume sooner after the primary's host is lost.
    No member restarts for this.
