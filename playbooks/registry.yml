---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide the image registry
  import_playbook: internal/service.yml
  vars: {service: registry}
