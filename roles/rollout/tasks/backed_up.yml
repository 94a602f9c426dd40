---
# Before a point of no return: demands a backup of the tier `backup_of` that was verified by a restore and is at most `backup_max_age` seconds old (a day).
# Who makes the backup writes that down on the controller, in the file `platform_verified_backup` (verified_backup.json beside the inventory),
# with times in seconds since 1970:
#   {"mongodb": {"tier": "mongodb", "time": 1797487200, "verified": 1797490800}}
# -e without_backup='<reason>' does without.
- name: Demand a verified backup
  ansible.builtin.assert:
    that: without_backup | default('') | length > 0 or (backup_last.verified | default(0) | int >= backup_last.time | default(1) | int
      and now().timestamp() - backup_last.time | int < backup_oldest | int)
    fail_msg: >-
      Nothing was changed. Only a backup can undo this, and it must have been verified by a restore and be at most
      {{ backup_oldest }} s old: {{ backup_file }} says {{ backup_last or 'nothing' }}.
      playbooks/restore_drill.yml verifies the newest one and writes it down there.
      Without a backup: -e without_backup='<reason>'.
    quiet: true
  vars:
    backup_oldest: "{{ backup_max_age | default('') | string or 86400 }}"
    backup_file: "{{ platform_verified_backup | default(lookup('novacorrente.platform.state', 'verified_backup')) }}"
    backup_last: "{{ (lookup('ansible.builtin.file', backup_file) | from_json)[backup_of] | default({}) if backup_file is file else {} }}"
