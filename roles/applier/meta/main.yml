---
galaxy_info:
  author: Nova Corrente platform team
  description: The example API's applier, which copies the outbox in MongoDB into Neo4j
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [neo4j, graph, outbox]
dependencies:
  # For its variables only: they say where the graph and the outbox are.
  - role: novacorrente.platform.neo4j
    when: false
