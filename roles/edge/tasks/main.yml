---
- name: Stage the release
  novacorrente.platform.release: "{{ __edge_release_options }}"
  register: edge_release
