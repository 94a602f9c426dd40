---
- name: Stage the release
  novacorrente.platform.release: "{{ __minio_release_options }}"
  register: minio_release
