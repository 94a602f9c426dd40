---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the applier
# After MongoDB, which has its login. Before Neo4j, whose gate waits for it.
order: 35
group: neo4j
part_of: neo4j
enabled: {variable: neo4j_applier, default_with: [api, mongodb]}
images: [api]
memory: [neo4j_applier_memory_mib]
uses: [mongodb, neo4j]
ports:
  - {port: 9103, purpose: metrics of the applier}
collector: {driver: relay, ports: {applier: 9103}, keep: applier_.*}
gate:
  findings:
    - {code: NEO_OUTBOX_UNKNOWN, follows: mongodb}
