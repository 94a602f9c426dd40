---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: MinIO
order: 10
offers: s3
members: {minimum: 4, noun: NODES, why: "with fewer than 4 the loss of one stops writes, or leaves them no drive to spare"}
images: [minio]
memory: [minio_memory_limit]
sysctl:
  vm.max_map_count: 262144
  vm.vfs_cache_pressure: 50
  vm.dirty_background_ratio: 3
  vm.dirty_ratio: 10
  net.core.rmem_max: 4194304
  net.core.wmem_max: 4194304
ports:
  # The controller configures buckets, users and policies.
  - {port: 9000, purpose: S3, from: [self, clients, edge, backup, ops, operations, prometheus, containers], tls: true, monitored: true}
  - {port: 9001, purpose: console, from: [operations], tls: true}
# The edge passes S3 through as it is, so the members answer on the virtual address too.
certificate: {usages: [serverAuth, clientAuth], virtual_address: true}
# The nodes need the same release and settings, and some releases refuse to talk to others.
update: {together: true}
backend: {name: s3, mode: tcp, port: 9000, health: /minio/health/cluster/read, timeout_seconds: 300}
validation:
  rule: minio
  stoppable: false
  variables:
    - {name: minio_api_secret_key, with: [api]}
    - {name: minio_pipeline_secret_key, with: [worker, scheduler]}
probe:
  # A new release is started on all nodes at once.
  kinds: [{name: s3, through: [edge], budget: {gap: 60}}]
