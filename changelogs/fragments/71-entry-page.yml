---
minor_changes:
  - monitoring - The entry page works with ``platform_small_monitoring``. It has charts with releases, and disks.
bugfixes:
  - monitoring - The entry page's headline is the worst state on it, and versions are tags or those of the servers.
