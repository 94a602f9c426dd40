---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Provide the backup program, without its timers
  ansible.builtin.import_tasks: service.yml
  vars: {service: backup, tier: backup, service_told_later: true, __backup_only_reads: true}
