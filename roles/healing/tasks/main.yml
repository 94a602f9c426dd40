---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Write the healer's service and keep it running
  novacorrente.platform.files: "{{ __healing_app_trees.healer }}"
  # Where the CA's key is lost, there is no certificate before the CA has been replaced.
  when: platform_leaf_certificate | length > 0 or ansible_check_mode
