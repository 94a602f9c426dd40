---
# SPDX-License-Identifier: GPL-3.0-or-later
# A deployment of the secrets and images as they are. It needs all hosts, unless roll_call.yml has come before it.
# With `__keeps_code`, an application that keeps its image goes on without a recovery point if none can be made.
- name: Deploy
  import_playbook: run.yml
  vars:
    rollout_sequence: deployment
    options_no_tier: this playbook is about all tiers, and rolling_update.yml updates one
