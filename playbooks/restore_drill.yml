---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tests the backups: restores all tiers into temporary servers on the backup host and checks the result. Live data is not changed.
#   ansible-playbook playbooks/restore_drill.yml -i inventories/prod
# The drill fails if one of your web applications does not work on the restored data. It also checks that damage would
# be detected. A timer runs a drill monthly.
#
# The playbook copies the report to `restore-drill/` among the controller's reports, and records the verified backups in `platform_verified_backup`.
# `contract.yml` and `mongodb_finalize.yml` require that record.
#
# Options:
# - `restore_to`: a time in UTC, such as `2026-12-17T14:30:00Z`. Default: the newest backups.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Run a restore drill
  hosts: "{{ lookup('novacorrente.platform._hosts', 'acting', group='backup') }}"
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  vars:
    drill_verified: "{{ platform_verified_backup | default(lookup('novacorrente.platform.state', 'verified_backup')) }}"
    drill_reports: "{{ lookup('novacorrente.platform.state', 'reports') }}/restore-drill"
    drill_answer: "{{ (drill_done.stdout | default('') or '{}') | from_json }}"
  tasks:
    # In a unit of its own, which playbooks/restore.yml can end with all that it has started.
    - name: Restore beside the platform
      ansible.builtin.command:
        argv: >-
          {{ ['systemd-run', '--quiet', '--collect', '--wait', '--pipe', '--unit=platform-backup-drill-' ~ now().timestamp() | int,
              'platform-backup', 'drill'] + (['--to', restore_to] if restore_to | default('newest', true) != 'newest' else []) }}
      register: drill_done
      changed_when: false
      failed_when: false
      async: 86400
      poll: 5

    - name: Load the record again, since a drill can take hours
      ansible.builtin.include_role: {name: novacorrente.platform.tls, tasks_from: state_load.yml, rolespec_validate: false}
      when: lookup('novacorrente.platform._hosts', 'state hosts') | length > 0

    - name: Create the directory of the record
      ansible.builtin.file: {path: "{{ drill_verified | dirname or '.' }}", state: directory, mode: "0755"}
      vars: {ansible_become: false}
      delegate_to: localhost
      when: (drill_verified | dirname or '.') is not directory

    - name: Write down what is verified
      ansible.builtin.copy:
        content: |
          {
          {% for name, system in drill_answer.systems.items() %}
            {{ name | to_json }}: {{ {'tier': name, 'time': system.moment | int, 'verified': now().timestamp() | int} | to_json }}{{ '' if loop.last else ',' }}
          {% endfor %}
          }
        dest: "{{ drill_verified }}"
        mode: "0644"
      vars:
        ansible_become: false
      delegate_to: localhost
      when: drill_done.rc == 0 and drill_answer | length > 0

    - name: Bring the report to the controller
      ansible.builtin.fetch:
        src: "{{ backup_home }}/reports/{{ item }}"
        dest: "{{ drill_reports }}/{{ item }}"
        flat: true
      loop: [latest.md, index.html]
      when: drill_answer | length > 0

    - name: Add the report of a failed drill to the job's artifacts
      ansible.builtin.import_tasks: internal/tasks/job_report.yml
      when: drill_done.rc != 0

    - name: Say how it went
      ansible.builtin.assert:
        # systemd takes what it was told to end for a success.
        that: drill_done.rc == 0 and drill_answer | length > 0
        # Ansible evaluates both messages.
        success_msg: "{{ lookup('ansible.builtin.file', drill_reports ~ '/latest.md').splitlines() if drill_answer else '' }}"
        fail_msg: "{{ (drill_done.stderr | default('') or drill_ended).splitlines() }}"
      vars:
        drill_ended: The drill was ended before it had verified anything, as a restore does that cannot wait. Run it again.

- name: Save the CA on the hosts
  import_playbook: internal/state_save.yml
