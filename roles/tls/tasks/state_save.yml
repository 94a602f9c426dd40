---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Save the CA and the record of verified backups, before any host depends on a change
  novacorrente.platform.rollout_run: {do: save_authority}
  become: true
  run_once: true
