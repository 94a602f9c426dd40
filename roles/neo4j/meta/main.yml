---
galaxy_info:
  author: Nova Corrente platform team
  description: Neo4j with TLS, as one server, a cluster, or members kept equal by an outbox
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [neo4j, graph, database]
dependencies:
  - role: novacorrente.platform.platform
