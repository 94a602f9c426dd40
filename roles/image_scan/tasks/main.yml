---
# SPDX-License-Identifier: GPL-3.0-or-later
# The gate. What the platform already runs, or has run successfully, is left to scan_images.yml: a new advisory must not stop a rollback or a repair.
- name: Check the images that are new to the platform
  ansible.builtin.import_tasks: scan.yml
  vars: {__image_scan_running: false}

- name: Refuse the rollout if an image is refused
  ansible.builtin.fail:
    msg: "{{ ['Images are refused, and nothing has been changed. See docs/guides/update-images.md#scan-images.']
      + image_scan_result.problems | default([image_scan_result.msg | default('')]) }}"
  when: image_scan_result.problems | default([true]) | length > 0
  run_once: true  # noqa run-once -- no host is asked
