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
gate: {scope: member}
