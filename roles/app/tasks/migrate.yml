---
# Included for one member, before the first one starts with a new release. An older release does not know the newer one's migrations, so a rollback runs none.
- name: Migrate the data
  when: migrate_phase == 'expand' and not rollout.back_to | default('')
  block:
    - name: Run before_deploy
      novacorrente.platform.app_command:
        tier: "{{ tier }}"
        root: "{{ platform_root }}"
        release: "{{ platform_release.release }}"
        timeout: "{{ __app_settings.before_deploy_seconds }}"
      register: __app_command
      ignore_unreachable: true

    - name: Stop where it is not known how before_deploy ended
      ansible.builtin.fail:
        msg: >-
          {{ inventory_hostname }} cannot be reached, so before_deploy may not have run.
          No member of {{ tier }} was changed.
      when: __app_command is unreachable
  always:
    # A command that failed may have applied some of its migrations.
    - name: Notify the data services
      ansible.builtin.import_tasks: after_migration.yml
