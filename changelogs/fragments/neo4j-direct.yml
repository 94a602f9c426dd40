---
minor_changes:
  - neo4j role - applications can write to Neo4j directly. The outbox is the default only where the inventory has both the example API and MongoDB.
  - neo4j role - with C(NEO4J_SINGLE) in C(platform_accept_risks) the plan announces the restart of a single member instead of refusing it.
