---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Overview
panels:
  - title: Share of members that answer
    query: avg by (tier) (member:up)
    legend: "{tier}"
    unit: percentunit
    type: stat
  - title: Firing alerts
    query: count by (alertname, severity) (ALERTS{alertstate="firing", alertname!="Watchdog"})
    legend: "{severity}: {alertname}"
    empty: No alert is firing.
  - title: Uptime over 30 days
    query: min by (app) (uptime_30d_ratio)
    legend: "{app}"
    unit: percentunit
    type: stat
    needs: [platform_uptime]
  - title: Error budget left
    query: min by (app) (uptime_30d_budget_left_ratio)
    legend: "{app}"
    unit: percentunit
    type: stat
    needs: [platform_uptime]
  - title: Requests
    query: app:requests:rate5m
    legend: "{app}"
    unit: reqps
    needs: [platform_service_metrics]
  - title: Automatic restarts in an hour
    query: sum by (tier) (increase(platform_healing_restarts_total[1h]))
    legend: "{tier}"
    needs: [platform_self_healing]
  - title: Days until a certificate expires
    query: min by (tier) (probe_ssl_earliest_cert_expiry - time()) / 86400
    legend: "{tier}"
    type: stat
  - title: Stored logs
    query: platform_logs_bytes
    legend: "{kind} on {member}"
    unit: bytes
    needs: [platform_central_logs]
