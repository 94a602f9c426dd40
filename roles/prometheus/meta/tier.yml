---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: Prometheus
kind: service
members: {loss: alerts}
order: 2
memory: [prometheus_memory_max]
sizes:
  prometheus_memory_max: {full: 512M, small: 384M}
ports:
  # The controller asks gates and makes silences.
  - {port: 9090, purpose: Prometheus, from: [ops, operations], tls: true, people: true}
  # Each Prometheus sends to all Alertmanagers, and those agree on who notifies.
  - {port: 9093, purpose: Alertmanager, from: [self, ops, operations], tls: true, people: true}
  - {port: 9094, purpose: the cluster of Alertmanagers, from: [self]}
certificate: {usages: [serverAuth, clientAuth]}
units: [prometheus.service, prometheus-alertmanager.service, prometheus-blackbox-exporter.service]
agent: {name: exporter, port: 9110, purpose: metrics of the host, units: [platform-exporter.service, platform-watch-*]}
validation: {rule: prometheus, processes: [haproxy]}
extras:
  - when: platform_dashboards
    ports:
      - {port: 9096, variable: prometheus_portal_port, purpose: the entry page, from: [self, ops, operations],
         tls: true, people: true}
  - {when: platform_small_monitoring, in_reserve: true}
