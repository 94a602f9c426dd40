---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Name the directories of the data
  ansible.builtin.set_fact:
    __minio_directories: "{{ minio_drives }}"
