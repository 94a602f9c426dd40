---
# SPDX-License-Identifier: GPL-3.0-or-later
# Checks the images that run for known vulnerabilities and for signatures, and writes their SBOMs. It changes nothing. Run it daily.
#   ansible-playbook playbooks/scan_images.yml -i inventories/prod
# With findings it fails, and raises the alert ImagesVulnerable. The `image_scan_*` variables of the role image_scan apply.
#
# Options:
# - `scan_only_with_gate`: `true` does nothing unless the inventory sets `image_scan_gate`. The schedule in AWX uses it.
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Scan the images that run
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Scan the images that run
      ansible.builtin.include_role: {name: novacorrente.platform.image_scan, tasks_from: rescan.yml}
      when: image_scan_gate | default(false) | bool or not scan_only_with_gate | default(false) | bool
