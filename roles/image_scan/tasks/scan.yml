---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: List the images of the host's releases
  novacorrente.platform._release_images:
    root: "{{ platform_root }}"
  become: true
  register: image_scan_listed
  ignore_unreachable: true
  failed_when: false

- name: Scan the images
  novacorrente.platform._image_scan:
    images: "{{ __image_scan_current if __image_scan_running else omit }}"
    known: "{{ [] if __image_scan_running else __image_scan_known }}"
    tier: "{{ tier | default('') }}"
    ignored: "{{ image_scan_ignored }}"
    severity: "{{ image_scan_severity }}"
    unfixed: "{{ image_scan_unfixed }}"
    unrated: "{{ image_scan_unrated }}"
    waivers: "{{ image_scan_waivers }}"
    signatures: "{{ image_scan_signatures }}"
    architecture: "{{ image_scan_architecture }}"
    reports: "{{ image_scan_reports }}"
    database: "{{ image_scan_database }}"
    database_days: "{{ image_scan_database_days }}"
    update_database: "{{ image_scan_update_database }}"
  register: image_scan_result
  run_once: true  # noqa run-once -- no host is asked
  # A result without `problems` is reported by the tasks that follow.
  failed_when: false
