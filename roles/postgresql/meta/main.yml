---
galaxy_info:
  author: Nova Corrente platform team
  description: PostgreSQL with automatic failover, synchronous replication and connection pools
  company: Nova Corrente
  license: GPL-3.0-or-later
  min_ansible_version: "2.19"
  platforms:
    - name: Debian
      versions: [trixie]
  galaxy_tags: [postgresql, database]
dependencies:
  - role: novacorrente.platform.platform
