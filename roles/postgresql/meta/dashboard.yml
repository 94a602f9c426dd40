---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: PostgreSQL
panels:
  - title: Primary (1 is the primary)
    query: patroni_primary
    legend: "{member}"
  - title: Synchronous standby
    query: patroni_sync_standby
    legend: "{member}"
  - title: Replication lag
    query: clamp_min(scalar(max(patroni_xlog_location)) - (patroni_xlog_replayed_location > 0), 0)
    legend: "{member}"
    unit: bytes
    empty: A single member has no replica.
  - title: Transactions
    query: sum by (member) (rate(pg_stat_database_xact_commit[5m]) + rate(pg_stat_database_xact_rollback[5m]))
    legend: "{member}"
    unit: ops
  - title: Connections in use
    query: sum by (member) (pg_stat_database_numbackends) / max by (member) (pg_settings_max_connections)
    legend: "{member}"
    unit: percentunit
  - title: Reads from the buffers
    query: >-
      sum by (member) (rate(pg_stat_database_blks_hit[5m]))
      / (sum by (member) (rate(pg_stat_database_blks_hit[5m]) + rate(pg_stat_database_blks_read[5m])) > 0)
    legend: "{member}"
    unit: percentunit
  - title: Deadlocks
    query: sum by (datname) (increase(pg_stat_database_deadlocks[5m]))
    legend: "{datname}"
  - title: Size of the databases
    query: max by (datname) (pg_database_size_bytes)
    legend: "{datname}"
    unit: bytes
  - title: Write-ahead log that is kept
    query: max by (slot_name) (pg_replication_slots_pg_wal_lsn_diff)
    legend: "{slot_name}"
    unit: bytes
    empty: A single member without backups has no replication slot.
