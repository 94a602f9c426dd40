---
- name: Stage the release
  novacorrente.platform.release: "{{ __mongodb_release_options }}"
  register: mongodb_release
