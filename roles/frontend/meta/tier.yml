---
# When this preset is on: docs/reference/presets.md. Its entry is in vars/main.yml.
title: the frontend
kind: application
example: true
enabled: {variable: frontend_enabled, with_images: true}
# The edge then runs the second one.
images: [frontend, nginx]
