---
# SPDX-License-Identifier: GPL-3.0-or-later
# On each node of the cluster. The old drive stays, so its host needs as much room as the others.
- name: Check that the drives have room for the objects
  novacorrente.platform._minio_drive:
    cluster:
      size: "{{ __minio_saved.values() | map(attribute='bytes', default=0) | sum }}"
      nodes: "{{ groups['minio'] | length }}"
      drives: "{{ minio_drives }}"
      parity: "{{ minio_parity | string }}"
  vars:
    __minio_saved: "{{ (hostvars[__minio_old_host]['__minio_manifest_file'].content | b64decode | from_json).buckets }}"

- name: Pull the image
  ansible.builtin.command:
    argv: [docker, pull, --quiet, "{{ minio_image }}"]
  changed_when: false
  when: not __minio_is_old
