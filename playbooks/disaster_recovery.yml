---
# SPDX-License-Identifier: GPL-3.0-or-later
# Rebuilds the platform on empty hosts and restores its data from the newest backups.
#   ansible-playbook playbooks/disaster_recovery.yml -i inventories/prod -e restore_confirm=<platform_name>
# Before you run it:
# - If the controller is lost too, restore its secrets from the escrow with `secrets.yml`.
# - If no backup host has a repository, copy one into `<backup_directory>/repositories` on the first backup host, or name one in `backup_extra_repositories`.
#
# The backups of stores that still serve are loaded into temporary servers and checked before anything stops.
# Applications start only once all their data are back. Until then, their visitors get the maintenance page.
# You can run it again: tiers that are already restored are left alone. A tier is not backed up until its data is restored, so that an empty backup never
# becomes the newest. To abandon a recovery, remove `<backup_directory>/recovery.json`.
#
# Options:
# - `restore_confirm` (required): the value of `platform_name`.
# - `restore_tier`: the tiers to restore, separated by commas. `volumes` is one of them. Default: all, including those that still serve.
# - `restore_to`: a time in UTC, such as `2026-12-17T14:30:00Z`. Default: `newest`.
# - `restore_together`: `true` returns all stores to the last moment that they share, up to `restore_to`. By default each
#   has its own newest backup, which loses less, but lets the stores of an application disagree.
# - `restore_check`: `false` skips the check of the backups. Use it if the backup host cannot restore until this run has set it up.
- name: Check the options
  import_playbook: internal/options.yml

- name: Check what is asked for
  import_playbook: internal/recovery_check.yml

- name: Begin the recovery
  hosts: backup
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  tasks:
    # Where a backup host has survived: what its timers would take now is an empty platform.
    - name: Stop the backups  # noqa command-instead-of-module -- the module takes no patterns
      ansible.builtin.shell:
        cmd: systemctl stop 'platform-backup*.timer' 'platform-backup*.service'
      changed_when: true

    - name: Make the directory of the backups
      ansible.builtin.file:
        path: "{{ backup_home }}"
        state: directory
        mode: "0711"

    - name: Read what an earlier attempt has restored
      ansible.builtin.slurp:
        src: "{{ backup_home }}/recovery.json"
      register: recovery_before
      failed_when: false

- name: Record which tiers to restore
  hosts: backup[0]
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    # What has no time gets no backup, by whatever starts one (programs/backup/jobs.py): it would be of nothing. What has a time is left as it is: an earlier
    # attempt has brought it back, however long ago, or it has members, and nobody asked for it. What is lost again has no members.
    - name: Record which tiers to restore
      ansible.builtin.copy:
        content: "{{ lookup('novacorrente.platform.backups', 'record', tiers=restore_tiers, running=recovery_running, before=recovery_back) | to_json }}"
        dest: "{{ backup_home }}/recovery.json"
        mode: "0600"
      vars:
        recovery_back: "{{ recovery_before.content | default('e30=') | b64decode | from_json }}"

    - &missing
      name: Read which tiers have no data
      ansible.builtin.slurp:
        src: "{{ backup_home }}/recovery.json"
      register: recovery_now

- name: Hold the applications whose data are missing
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: &waiting
    recovery_notes: "{{ hostvars[groups['backup'] | first].recovery_now.content | b64decode | from_json }}"
    recovery_waiting: "{{ lookup('novacorrente.platform.backups', 'users', before=recovery_notes) }}"
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Hold them
      ansible.builtin.import_tasks: internal/tasks/hold.yml
      vars: {hold_apps: "{{ recovery_waiting }}"}

- name: Build the platform, empty
  import_playbook: site.yml
  vars:
    __site_makes_nothing: true
    __site_in_full: true
    __needs_all_hosts: true
    __recovery_holds: true
    # On empty hosts every image is new.
    image_scan_gate: false
    backup_paused: true

- name: Make sure that the platform is there
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Make sure that no host has failed
      ansible.builtin.assert:
        that: recovery_missing | length == 0
        fail_msg: >-
          Building the platform failed, see above ({{ recovery_missing | join(', ') }}). Nothing was restored. Run this again.
        quiet: true
      vars:
        recovery_missing: "{{ lookup('novacorrente.platform.hosts', 'names') | difference(ansible_play_hosts) }}"
      run_once: true

- name: Prepare the repositories for the restore
  hosts: backup
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  tasks:
    # Whoever brought it back did so as another user.
    - name: Give the repository to its server
      ansible.builtin.file:
        path: "{{ backup_home }}/repositories"
        owner: restic-rest-server
        group: restic-rest-server
        recurse: true

- name: Restore the data
  import_playbook: restore.yml
  vars:
    restore_tier: "{{ lookup('novacorrente.platform.backups') | dict2items | rejectattr('value.follows') | map(attribute='key') | join(',') }}"
    restore_to: newest
    restore_safety_copy: false
    restore_recovers: true
    __needs_all_hosts: true
    __recovery_holds: true

- name: Make sure that the data are back
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    # The next attempt takes the newest backup: it must not be one of this emptiness.
    - name: Make sure that the data are back
      ansible.builtin.assert:
        that: hostvars[groups['backup'] | first].restore_done.rc | default(1) == 0
        fail_msg: The data were not restored, see above. What is not back gets no backup. Run this again.
        quiet: true
      run_once: true

- name: Find out which data are back
  hosts: backup[0]
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  tasks:
    - *missing

- name: Release the applications whose data are back
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars: *waiting
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Remove their marks
      ansible.builtin.raw: "{{ lookup('novacorrente.platform.backups', 'unmarking', apps=recovery_free) }}"
      vars: {recovery_free: "{{ __platform_applications | difference(recovery_waiting) }}"}
      changed_when: true

    # The roles compare with this what has to be started.
    - name: Read the host's own facts again
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]

- name: Start the applications and the backups
  import_playbook: site.yml
  vars:
    __site_makes_nothing: true
    __site_in_full: true
    __needs_all_hosts: true
    __recovery_holds: true
    image_scan_gate: false
    # No release runs that a test could compare with.
    test_release_skip: true

- name: End the run after a failure
  import_playbook: internal/go_on.yml

- name: End the recovery
  hosts: backup
  gather_facts: false
  become: true
  vars_files: [backup.yml]
  tasks:
    # Not where other data are still missing, after a recovery of some systems.
    - name: Remove the record of the recovery
      ansible.builtin.shell:
        cmd: "if ! grep -qs null {{ (backup_home ~ '/recovery.json') | quote }}; then rm -f {{ (backup_home ~ '/recovery.json') | quote }}; fi"
      changed_when: true

- name: Report the recovery
  hosts: backup[0]
  gather_facts: false
  tasks:
    - name: Say what was restored, and what is lost
      ansible.builtin.debug:
        msg: "{{ restore_done.stdout }}"
