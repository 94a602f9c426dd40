---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/dashboards.md.
title: API
panels:
  - title: Requests
    query: sum by (route) (rate(api_requests_total[5m]))
    legend: "{route}"
    unit: reqps
  - title: Server errors
    query: sum by (route) (rate(api_errors_total[5m]))
    legend: "{route}"
    unit: reqps
    empty: No request has failed.
  - title: 95th percentile of the duration
    query: histogram_quantile(0.95, sum by (le, member) (rate(api_request_duration_seconds_bucket[5m])))
    legend: "{member}"
    unit: s
  - title: Dependencies that answer
    query: min by (dependency) (api_dependency_up)
    legend: "{dependency}"
