---
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a backup now, in addition to the scheduled ones. No service stops. The run fails if a backup is deferred, for example during a rollout.
#   ansible-playbook playbooks/backup.yml -i inventories/prod
#   ansible-playbook playbooks/backup.yml -i inventories/prod -e tier=mongodb
# Options:
# - `tier`: the tiers to back up, separated by commas. `volumes` stands for those of all applications. Default: all.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Back up
  hosts: "{{ lookup('novacorrente.platform._hosts', 'acting', group='backup') }}"
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  tasks:
    # A drill checks a backup by the ledger, whose timer has not run in a platform's first minute. A backup takes what is some seconds old.
    - name: Write the first entry of the ledger
      ansible.builtin.shell:
        cmd: platform-backup ledger; sleep 4
        creates: "{{ backup_home }}/ledger.jsonl"

    - name: Make the backups
      ansible.builtin.command:
        argv: "{{ ['platform-backup', 'run'] + (tier | default('') | split(',') | select | list) }}"
      register: backup_made
      changed_when: true
      # A store that was not backed up is reported below, after those that were.
      failed_when: backup_made.stdout | default('') | length == 0
      async: 86400
      poll: 5

    - name: Clear the failures of earlier scheduled backups  # noqa command-instead-of-module -- the module cannot
      ansible.builtin.command:
        argv: [systemctl, reset-failed, "platform-backup@{{ item }}.service"]
      loop: >-
        {{ backup_made.stdout | from_json | dict2items | selectattr('value.kept', 'defined') | map(attribute='key') }}
      changed_when: false
      failed_when: false
      when: backup_made.rc == 0

    - name: Say which backups were made
      ansible.builtin.debug:
        msg: |-
          {% for name, made in (backup_made.stdout | from_json).items() if made.kept | default(0) %}
          Backed up {{ name }} to {{ made.kept }} {{ 'repository' if made.kept == 1 else 'repositories' }}.
          {%- for note in made.notes | default([]) %} Note: {{ note | regex_replace('[.]$', '') }}.{% endfor +%}
          {% endfor %}
      when: (backup_made.stdout | from_json).values() | map(attribute='kept', default=0) | sum > 0

    - name: Fail if a backup has a problem
      ansible.builtin.fail:
        msg: "{{ backup_made.stderr }}"
      when: backup_made.rc != 0

    # The timers try again by themselves, a person counts on it.
    - name: Make sure that no backup was put off
      ansible.builtin.assert:
        that: backup_deferred | length == 0
        fail_msg: >-
          No backup was made of {{ backup_deferred | map(attribute='key') | join(', ') }}.
          {{ backup_deferred | map(attribute='value.deferred') | unique | join(' ') }}
        quiet: true
      vars:
        backup_deferred: "{{ backup_made.stdout | from_json | dict2items | selectattr('value.deferred', 'defined') }}"
