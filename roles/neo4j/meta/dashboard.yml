---
# SPDX-License-Identifier: GPL-3.0-or-later
# A dashboard for Grafana: docs/guides/monitoring.md#dashboards.
title: Neo4j
panels:
  - title: Nodes
    query: neo4j_nodes
    legend: "{member}"
  - title: Relationships
    query: neo4j_relationships
    legend: "{member}"
  - title: Open transactions
    query: neo4j_transactions
    legend: "{member}"
  - title: Heap in use
    query: neo4j_heap_used_bytes / neo4j_heap_max_bytes
    legend: "{member}"
    unit: percentunit
  - title: Changes behind the outbox
    query: applier_lag_changes
    legend: "{member}"
    needs: [applier]
