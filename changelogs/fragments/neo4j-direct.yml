---
minor_changes:
  - neo4j role - applications can write to Neo4j directly. The outbox is the default only where the inventory has both the example API and MongoDB.
  - neo4j role - with C(NEO4J_SINGLE) in C(platform_accept_risks) the plan announces the restart of a single member instead of refusing it.
  - applier role - the outbox applier is a tier of its own, so a new API image no longer restarts Neo4j. The first C(site.yml) restarts each member of Neo4j
    once. The applier's Compose project is now C(applier), and its metrics are on loopback port 9103.
