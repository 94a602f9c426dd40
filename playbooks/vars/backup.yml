---
# SPDX-License-Identifier: GPL-3.0-or-later
# Where the backup host keeps its repositories, sets and reports, for plays without the role's defaults.
backup_home: "{{ backup_directory | default((platform_root | default('/srv/platform')) ~ '/backup') }}"
# The backup host that does the work: the first one that is on.
backup_acting: "{{ lookup('novacorrente.platform._hosts', 'acting', group='backup') }}"
# The options of a restore, and what follows from them, for hooks.
restore_tiers: "{{ lookup('novacorrente.platform._backups', 'options').tiers }}"
# Why internal/tasks/hold.yml has failed. Over SSH, the errors of a raw command are part of its output.
hold_cause: >-
  {{ ansible_failed_result.stdout | default('') | trim or ansible_failed_result.stderr | default('') | trim
     or __rollout_cause }}
