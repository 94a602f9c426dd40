---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the backups
kind: service
order: 3
memory: [backup_memory_max]
ports:
  # Hosts of the data never reach the repositories.
  - {port: 8440, purpose: repository, from: [self, ops, operations], tls: true}
# Members of Neo4j Enterprise give a backup to a client with a certificate.
certificate: {usages: [serverAuth, clientAuth]}
