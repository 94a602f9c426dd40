---
- name: Make a backup for the dry run
  ansible.builtin.include_tasks: upgrade_backup.yml

# Named like a drill, so that playbooks/restore.yml can end one that a killed run has left.
- name: Restore the backup beside the platform, and upgrade that copy
  ansible.builtin.command:
    cmd: >-
      systemd-run --quiet --collect --wait --pipe --unit=platform-backup-drill-upgrade-{{ now().timestamp() | int }}
      platform-backup try-upgrade --version {{ __postgresql_upgrade.version | int }}
  register: __postgresql_dry_run
  changed_when: false
  failed_when: false
  async: 86400
  poll: 5

- name: Stop if the dry run has failed
  ansible.builtin.fail:
    msg: "Nothing was changed. The dry run has failed: {{ __postgresql_dry_run.stderr | default('it was ended', true) }}"
  when: __postgresql_dry_run.rc | default(1) != 0 or __postgresql_dry_run.stdout | length == 0

- name: Compare the time of the dry run with the timeout
  ansible.builtin.assert:
    that: __postgresql_seconds | float < __postgresql_upgrade.timeout | int
    success_msg: The dry run has passed. Its conversion took {{ __postgresql_seconds }} s.
    fail_msg: >-
      Nothing was changed. The conversion took {{ __postgresql_seconds }} s in the dry run, and
      postgresql_upgrade_timeout is {{ __postgresql_upgrade.timeout }}. Raise it if queries may wait that long.
  vars:
    __postgresql_seconds: "{{ (__postgresql_dry_run.stdout | from_json).seconds }}"
