---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide the backups
  import_playbook: internal/service.yml
  vars: {service: backup}
