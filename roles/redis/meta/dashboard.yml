---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Redis
panels:
  - title: Master
    query: redis_master
    legend: "{server} on {member}"
  - title: Replicas of the master
    query: redis_connected_slaves and redis_master == 1
    legend: "{server} on {member}"
  - title: Commands
    query: rate(redis_commands_processed_total[5m])
    legend: "{server} on {member}"
    unit: ops
  - title: Memory in use
    query: redis_memory_used_bytes / (redis_memory_max_bytes > 0)
    legend: "{server} on {member}"
    unit: percentunit
  - title: Keys
    query: redis_keys
    legend: "{server} on {member}"
  - title: Evicted keys
    query: rate(redis_evicted_keys_total[5m])
    legend: "{server} on {member}"
    unit: ops
  - title: Clients
    query: redis_connected_clients
    legend: "{server} on {member}"
  - title: Hit ratio
    query: >-
      sum by (server) (rate(redis_keyspace_hits_total[5m]))
      / (sum by (server) (rate(redis_keyspace_hits_total[5m]) + rate(redis_keyspace_misses_total[5m])) > 0)
    legend: "{server}"
    unit: percentunit
    empty: There is no value without requests.
