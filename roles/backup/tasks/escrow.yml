---
# SPDX-License-Identifier: GPL-3.0-or-later
# Only the recipient's key opens the file (playbooks/secrets.yml). Nothing is written while nothing has changed.
- name: Store the controller's secrets and its CA with the backups
  novacorrente.platform._rollout_run: {do: escrow}
  run_once: true
