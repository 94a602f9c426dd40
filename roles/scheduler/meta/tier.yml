---
# When this preset is on: docs/reference/presets.md. Its entry is in vars/main.yml.
title: the scheduler
kind: application
example: true
members: {minimum: 2}
images: [pipeline]
validation: {requires: [redis], rule: scheduler}
