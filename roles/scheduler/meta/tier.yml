---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: the scheduler
kind: application
example: true
order: 72
members: {minimum: 2}
images: [pipeline]
memory: [scheduler_memory_mib]
uses: [edge, redis]
gate: {scope: member, start_time: true}
validation: {requires: [redis]}
alerts:
  # It has no port. The API knows from Redis when one was last there; what it knew before Redis went away says nothing.
  - alert: TierDown
    expr: min(api_pipeline_silent_seconds{part="scheduler"} and on (instance) api_dependency_up{dependency="redis"} == 1) > 120
    for: 3m
    labels: {severity: critical, tier: scheduler}
    annotations: {summary: "No scheduler has been heard of for 5 minutes."}
