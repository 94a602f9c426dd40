---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: neo4j
    root: "{{ platform_root }}"
    owner: "{{ neo4j_uid }}"
    directories:
      - path: "{{ neo4j_root }}/data"
      - path: "{{ neo4j_root }}/logs"
    images: "{{ [neo4j_image] }}"
    validate: "{{ [__neo4j_apoc_check] if neo4j_apoc | bool else [] }}"
  register: neo4j_release
