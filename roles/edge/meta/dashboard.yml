---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Edge
panels:
  - title: Requests to nginx
    query: rate(nginx_http_requests_total[5m])
    legend: "{member}"
    unit: reqps
  - title: Connections of clients
    query: nginx_connections_active
    legend: "{member}"
  - title: Answers by status
    query: sum by (code) (rate(haproxy_frontend_http_responses_total[5m]))
    legend: "{code}"
    unit: reqps
  - title: Retries
    query: sum by (proxy) (rate(haproxy_backend_retry_warnings_total[5m]))
    legend: "{proxy}"
    unit: reqps
