---
# SPDX-License-Identifier: GPL-3.0-or-later
# An older release does not know the newer one's migrations, so a rollback runs none.
- name: Run before_deploy as a Job
  novacorrente.platform.kubernetes_release: {state: before_deploy, tier: "{{ tier }}"}
  when: migrate_phase == 'expand' and not rollout.back_to | default('')
