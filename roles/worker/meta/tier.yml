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
update: {slots: {a: 0, b: 0}, canary: true}
gate: {scope: member}
