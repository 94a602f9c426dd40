---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Applications
needs: [edge]
panels:
  - title: Requests
    query: app:requests:rate5m
    legend: "{app}"
    unit: reqps
    needs: [platform_service_metrics]
  - title: Server errors
    query: app:errors:rate5m
    legend: "{app}"
    unit: reqps
    needs: [platform_service_metrics]
  - title: Mean response time of the last 1024 requests
    query: app:response_seconds
    legend: "{app}"
    unit: s
    needs: [platform_service_metrics]
  - title: Duration of the uptime probe
    query: uptime_probe_duration_seconds
    legend: "{app}"
    unit: s
    needs: [platform_uptime]
  - title: Burn rate of the error budget over an hour
    query: app:burn_rate1h
    legend: "{app}"
    needs: [platform_uptime]
  - title: Servers that take requests
    query: min by (proxy) (haproxy_backend_active_servers)
    legend: "{proxy}"
