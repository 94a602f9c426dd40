---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the API
kind: application
example: true
# After the edge, through which it reaches S3.
order: 70
members: {minimum: 2}
images: [api]
memory: [api_memory_mib]
sysctl:
  # Docker never tries again to start a container whose port was bound before the host had its address.
  net.ipv4.ip_nonlocal_bind: 1
uses: [edge, redis, mongodb, neo4j]
ports:
  - {port: 8001, purpose: slot a, from: [self, edge, ops, prometheus, containers], tls: true}
  - {port: 8002, purpose: slot b, from: [self, edge, ops, prometheus, containers], tls: true}
certificate: {usages: [serverAuth, clientAuth]}
update: {slots: {a: 8001, b: 8002}, canary: true, checks_data: true}
gate: {not_before: true}
routes:
  - {path: /api/}
  - {path: /api/v1/auth/, login: true}
  - {path: /ws/, websocket: true}
  - {path: /health, exact: true}
  # Otherwise the frontend's page would be sent in their place, and be taken for an answer.
  - {path: /ready, exact: true, hidden: true}
  - {path: /metrics, exact: true, hidden: true}
backend: {health: /ready, through: /health, headers: api}
metrics: {path: /metrics}
validation: {requires: [minio, redis]}
probe:
  kinds:
    # Insights where something keeps them, and rows of a table, which the API also has while MinIO is away.
    - {name: api_read, through: [edge], also_through: [mongodb], budget: {failed: 0, gap: 0}}
    - {name: api_write, through: [edge, mongodb], budget: {failed: 0, gap: 2}}
    - {name: websocket, through: [edge], budget: {failed: 0, gap: 2}}
    - {name: neo4j, through: [edge, mongodb, neo4j, applier], budget: {gap: 5}}
alerts:
  # With few requests, a few errors are more than one of a hundred.
  - alert: ApiFailing
    expr: >-
      sum(rate(haproxy_frontend_http_responses_total{proxy="api", code="5xx"}[5m]))
      / sum(rate(haproxy_frontend_http_responses_total{proxy="api"}[5m])) > 0.01
      and sum(increase(haproxy_frontend_http_responses_total{proxy="api", code="5xx"}[5m])) > 10
    for: 5m
    labels: {severity: critical, tier: api}
    annotations: {summary: "More than one of a hundred requests has failed for 5 minutes."}
backup: {after: [mongodb]}
