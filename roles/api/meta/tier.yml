---
# When this preset is on: docs/reference/presets.md. Its entry is in vars/main.yml.
title: the API
kind: application
example: true
members: {minimum: 2}
images: [api]
validation: {requires: [minio, redis], rule: api}
