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
update: {slots: {a: 8001, b: 8002}, canary: true}
gate: {not_before: true}
routes:
  - {path: /api/}
  - {path: /api/v1/auth/, login: true}
  - {path: /ws/, websocket: true}
  - {path: /health, exact: true}
  # Otherwise the frontend's page would be sent in their place, and be taken for an answer.
  - {path: /ready, exact: true, hidden: true}
  - {path: /metrics, exact: true, hidden: true}
backend: {health: /ready, headers: api}
metrics: {path: /metrics}
