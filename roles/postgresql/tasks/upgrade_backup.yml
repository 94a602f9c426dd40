---
- name: Back up PostgreSQL
  ansible.builtin.command:
    argv: [platform-backup, run, postgresql]
  register: __postgresql_backup
  changed_when: true
  failed_when: false
  async: 86400
  poll: 2

- name: Check that the backup was made
  ansible.builtin.assert:
    that: __postgresql_backup.rc | default(1) == 0 and 'deferred' not in __postgresql_made
    fail_msg: >-
      No backup was made. Fix that, and run the upgrade again.
      {{ __postgresql_made.deferred | default(__postgresql_backup.stderr | default(__postgresql_backup.msg, true)) }}
    success_msg: >-
      This backup of PostgreSQL {{ __postgresql_states[0].running }} reaches
      restore_to={{ '%Y-%m-%dT%H:%M:%SZ' | strftime(__postgresql_made.recovery_point | default(0) | int, utc=true) }}
  vars:
    __postgresql_made: "{{ (__postgresql_backup.stdout | default('{}', true) | from_json).postgresql | default({}) }}"
