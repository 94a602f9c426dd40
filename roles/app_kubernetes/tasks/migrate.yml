---
# SPDX-License-Identifier: GPL-3.0-or-later
# An older release does not know the newer one's migrations, so a rollback runs none.
- name: Migrate the data
  when: migrate_phase == 'expand' and not rollout.back_to | default('')
  block:
    - name: Run before_deploy as a Job
      novacorrente.platform.kubernetes_release: {state: before_deploy, tier: "{{ tier }}"}
  always:
    # A command that failed may have applied some of its migrations.
    - name: Notify the data services
      ansible.builtin.include_role:
        name: novacorrente.platform.app
        tasks_from: after_migration.yml
        rolespec_validate: false
