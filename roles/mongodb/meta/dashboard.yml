---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: MongoDB
panels:
  - title: State (1 is primary, 2 is secondary)
    query: mongodb_member_state
    legend: "{member}"
  - title: Replication lag
    query: mongodb_replication_lag_seconds
    legend: "{member}"
    unit: s
  - title: Operations
    query: sum by (type) (rate(mongodb_operations_total[5m]))
    legend: "{type}"
    unit: ops
  - title: Mean latency
    query: sum by (type) (rate(mongodb_latency_seconds_total[5m])) / (sum by (type) (rate(mongodb_latency_operations_total[5m])) > 0)
    legend: "{type}"
    unit: s
  - title: Connections
    query: mongodb_connections
    legend: "{member}"
  - title: Cache in use
    query: mongodb_cache_bytes / mongodb_cache_max_bytes
    legend: "{member}"
    unit: percentunit
  - title: Operations that wait for a lock
    query: mongodb_queued_operations
    legend: "{member}"
