---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the log search
kind: service
order: 6
group: prometheus
enabled: {variable: platform_central_logs, default: false, with_images: true}
images: [logsearch]
memory: [logsearch_memory_mib]
memory_mib: 32
sizes:
  logsearch_memory_mib: {full: 512, small: 192}
ports:
  - {port: 9428, purpose: VictoriaLogs on loopback}
units: [platform-logsearch.service, platform-watch-log-index.service]
validation: {processes: [victoria-logs-p]}
alerts:
  - alert: LogSearchBehind
    expr: time() - platform_logs_indexed_timestamp_seconds > 120
    for: 15m
    labels: {severity: warning, tier: logsearch}
    annotations:
      summary: "The search page on {{ $labels.member }} lacks lines that the log store has."
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#logsearchbehind
