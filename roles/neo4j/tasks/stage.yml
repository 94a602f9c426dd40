---
- name: Stage the release
  novacorrente.platform.release: "{{ __neo4j_release_options }}"
  register: neo4j_release
