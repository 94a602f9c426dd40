---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Backups
needs: [backup]
panels:
  - title: Age of the newest backup
    query: time() - max by (tier) (backup_recovery_point_timestamp_seconds)
    legend: "{tier}"
    unit: s
    empty: There is no value before the first backup.
  - title: Last backup succeeded
    query: min by (tier) (backup_last_result)
    legend: "{tier}"
    unit: bool_yes_no
    type: stat
    empty: There is no value before the first backup.
  - title: Size
    query: max by (tier) (backup_bytes)
    legend: "{tier}"
    unit: bytes
    empty: There is no value before the first backup.
  - title: Duration
    query: max by (tier) (backup_duration_seconds)
    legend: "{tier}"
    unit: s
    empty: There is no value before the first backup.
  - title: Time since a restore drill succeeded
    query: time() - max by (tier) (restore_drill_last_success_timestamp_seconds)
    legend: "{tier}"
    unit: s
    type: stat
    empty: There is no value before the first restore drill.
  - title: Duration of the last restore drill
    query: max by (tier) (restore_drill_rto_seconds)
    legend: "{tier}"
    unit: s
    type: stat
    empty: There is no value before the first restore drill.
