---
minor_changes:
  - probe - C(probe_baseline_seconds) watches the platform before the first change, for a p99 to compare with.
bugfixes:
  - edge - the links on HAProxy's page of statistics, as that to its CSV, were answered with 404.
