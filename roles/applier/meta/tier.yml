---
# When this preset is on: docs/reference/presets.md. Its entry is in vars/main.yml.
title: the applier
kind: application
example: true
group: neo4j
part_of: neo4j
enabled: {variable: neo4j_applier, default_with: [api, mongodb]}
images: [api]
