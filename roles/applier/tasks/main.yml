---
- name: Stage the release
  novacorrente.platform.release:
    state: staged
    tier: applier
    root: "{{ platform_root }}"
    owner: "{{ neo4j_uid }}"
    images: ["{{ neo4j_applier_image }}"]
  register: applier_release
