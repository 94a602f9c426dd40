---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: Redis
order: 20
offers: redis
members: {minimum: 3, noun: NODES, why: Sentinels need a majority after the loss of one to elect a new primary}
images: [redis]
memory: [redis_cache_memory_limit, redis_queue_memory_limit, redis_sentinel_memory_limit]
packages: [python3-redis]
sysctl:
  # A snapshot forks: without overcommit it fails where half the memory is in use.
  vm.overcommit_memory: 1
  vm.max_map_count: 262144
ports:
  # The probe on the controller finds the cache's master by Sentinel.
  - {port: 6379, purpose: cache, from: [self, clients, ops, containers, prometheus, operations], tls: true, monitored: true}
  - {port: 6380, purpose: queue, from: [self, clients, ops, containers, prometheus, backup], tls: true, monitored: true}
  - {port: 26379, purpose: Sentinel, from: [self, clients, ops, containers, operations, backup], tls: true}
certificate: {usages: [serverAuth, clientAuth]}
validation:
  rule: redis
  variables:
    - {name: redis_api_password, with: [api]}
    - {name: redis_pipeline_password, with: [worker, scheduler]}
probe:
  kinds: [{name: redis, budget: {gap: 5}}]
