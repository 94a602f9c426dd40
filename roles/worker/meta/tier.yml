---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the workers
kind: application
example: true
order: 71
members: {minimum: 2}
images: [pipeline]
memory: [worker_memory_mib]
uses: [edge, redis]
update: {slots: {a: 0, b: 0}, canary: true, drain_first: true}
gate: {scope: member, start_time: true}
validation: {requires: [edge, minio, redis]}
collector: {driver: relay, ports: {worker: 9102}, service: worker, keep: "pipeline_.*(?<!_created)"}
alerts:
  # It has no port. The API knows from Redis when one was last there; what it knew before Redis went away says nothing.
  - alert: TierDown
    expr: min(api_pipeline_silent_seconds{part="worker"} and on (instance) api_dependency_up{dependency="redis"} == 1) > 120
    for: 3m
    labels: {severity: critical, tier: worker}
    annotations: {summary: "No worker has been heard of for 5 minutes."}
