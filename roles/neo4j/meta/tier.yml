---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: Neo4j
order: 40
calls: [gate, settle, settle_new]
members: {minimum: 1, noun: NODES}
images: [neo4j]
versions: {oldest: "5.26", newest: "2026"}
memory: [neo4j_memory_mib]
sizes:
  neo4j_memory_mib: {full: 1024, medium: 768, small: 640}
ports:
  # The controller configures users and constraints, and asks the gate.
  - {port: 7687, purpose: Bolt, from: [self, clients, ops, operations, containers], tls: true, people: true}
  - {port: 7473, purpose: HTTPS, from: [self, ops, operations, prometheus], tls: true, monitored: true, people: true}
  - {port: 6000, purpose: discovery of Enterprise, from: [self]}
  - {port: 7000, purpose: Raft of Enterprise, from: [self]}
  - {port: 7688, purpose: routing of Enterprise, from: [self]}
  - {port: 6362, purpose: backups of Enterprise, from: [backup]}
  - {port: 6363, purpose: backups and restores where applications write directly, from: [backup]}
certificate: {usages: [serverAuth, clientAuth]}
validation:
  # It listens on port 6363, and starts the backup service for each connection.
  processes: [systemd]
  rule: neo4j
  variables:
    - {name: neo4j_api_password, with: [applier]}
    - {name: neo4j_applier_password, with: [applier]}
offers:
  name: neo4j
  client: files
  port: 7687
  options:
    graph: {default: "", pattern: "|shared", accepted: shared}
  variables: {edition: neo4j_edition}
  choices:
    # A cluster passes writes on to its leader only for clients that ask for routing.
    scheme: {by: edition, cases: {community: bolt, enterprise: neo4j}}
  values:
    url: "{scheme}://neo4j:7687"
    username: "{username}"
    password: "{password}"
    database: neo4j
  data: {noun: graph, name: neo4j, keep: "{{}}"}
  copy: {user: neo4j, values: {url: "bolt://neo4j:7687"}}
  boot_check: bolt
  proxy: {listen: 7687}
update: {downgrade: never, renewal: restart}
collector: {driver: neo4j, ports: {neo4j: 7473}}
alerts:
  # It has no label `member`, so HostDown does not inhibit it. A graph that an applier fills needs no recovery.
  - alert: GraphHostDown
    expr: >-
      max by (tier) (member:up{tier="neo4j"} and on (member) max by (member) (member:up) == 0)
      and count by (tier) (member:up) == 1 and on () count(count by (member) (member:up)) > 2
      unless on () up{tier="applier"}
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: The only host of Neo4j is down. Start it, or run corrente recover --store neo4j.
probe:
  kinds:
    - {name: neo4j, through: [edge, mongodb, applier], writes_through: api, budget: {gap: 5}}
gate:
  start_time: true
  findings:
    - {code: NEO_OUTBOX_UNKNOWN, follows: mongodb}
    - {code: NEO_STATUS, follows: self}
    - {code: NEO_STATUS_CHECK, follows: self}
    - {code: NEO_VERSION_PATH, advice: "Name an image in the inventory that can follow, and run again, or try it by -e rollout_policy=no_worse."}
backup:
  driver: neo4j
  # A driver's bookmarks name transactions that the restored graph does not have, and its queries would wait for them.
  restart_clients: true
  login: [{key: password, variable: neo4j_password}]
  # A restored insight would have no new record in the outbox, and a record no new document.
  follows: {tier: mongodb, when: __platform_outbox, log: outbox, together: [insights, outbox], backed_up_with: {neo4j_edition: enterprise}}
