---
hosts: {mol-neo4j: 184}
vip: 174
groups: [neo4j, registry]
settings:
  neo4j_constraints:
    - {name: note_id, label: Note, properties: [id]}
