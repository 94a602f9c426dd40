---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the backups
kind: service
order: 3
memory: [backup_memory_max]
sizes:
  backup_memory_max: {full: 1G, medium: 512M, small: 192M}
ports:
  # Hosts of the data never reach the repositories.
  - {port: 8440, purpose: repository, from: [self, ops, operations], tls: true}
# Members of Neo4j Enterprise give a backup to a client with a certificate.
certificate: {usages: [serverAuth, clientAuth]}
# Those for volumes are on the hosts of applications.
units: [restic-rest-server.service, platform-backup*.timer, platform-volumes.socket, platform-volumes-finish.path]
validation:
  rule: backup
  variables:
    - {name: backup_minio_secret_key, with: [minio]}
    - {name: backup_mongodb_password, with: [mongodb]}
    - {name: backup_postgresql_password, with: [postgresql]}
    - {name: backup_redis_password, with: [redis]}
