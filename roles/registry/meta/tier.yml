---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the image registry
kind: service
order: 1
memory: [registry_memory_max]
sizes:
  registry_memory_max: {full: 1G, medium: 128M, small: 64M}
ports:
  - {port: 5000, purpose: image registry, variable: platform_registry, from: [platform, clients, operations], tls: true,
     monitored: true, on_demand: true}
certificate: {usages: [serverAuth]}
units: [docker-registry.service]
validation:
  rule: registry
  variables: [{name: platform_registry_password}]
