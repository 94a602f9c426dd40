---
# SPDX-License-Identifier: GPL-3.0-or-later
# The steps of playbooks/minio_grow.yml on all hosts. After a problem on any host, no further block begins.
- name: Test the backup while the node serves
  when: &no_problem
    - lookup('novacorrente.platform._hosts', 'names') | difference(ansible_play_hosts) | length == 0
    - ansible_play_hosts | map('extract', hostvars, 'rollout_problems') | flatten | length == 0
  vars: &state
    __minio_is_old: "{{ inventory_hostname == __minio_old_host }}"
    # An earlier run has made the last backup, and no further one is made until it is restored.
    __minio_is_saved: "{{ __minio_recovery.get('minio', 0) is none }}"
    __minio_backs_up: "{{ __minio_is_old and not __minio_is_saved }}"
    __minio_manifest: "{{ __minio_manifest_file.content | b64decode | from_json }}"
    # A recovery fills the buckets that the inventory or the restore creates, and not those of removed applications.
    __minio_restored: >-
      {{ __minio_apps | selectattr('state', 'eq', 'present') | map(attribute='buckets') | flatten
         | union(minio_buckets | map(attribute='name')) | union(__minio_manifest.discovered | list)
         | select('in', __minio_manifest.buckets) | list }}
  block:
    - name: Start the node if an earlier run has stopped it
      ansible.builtin.command: docker compose --project-name minio start
      changed_when: true
      when: __minio_backs_up

    - &back_up
      name: Back up the objects
      # A backup takes what is two seconds old, and a drill needs an entry of the ledger.
      ansible.builtin.shell: platform-backup ledger 2>/dev/null; sleep 4; platform-backup run minio
      delegate_to: "{{ groups['backup'][0] }}"
      register: __minio_backup
      changed_when: true
      when: __minio_backs_up

    - &not_deferred
      name: Refuse a backup that was put off
      ansible.builtin.fail:
        msg: "{{ (__minio_backup.stdout | from_json).minio.deferred }}"
      when: __minio_backs_up and 'deferred' in (__minio_backup.stdout | from_json).minio

    - &manifest
      name: Read what the backup has
      ansible.builtin.slurp:
        src: "{{ backup_home }}/sets/minio/manifest.json"
      delegate_to: "{{ groups['backup'][0] }}"
      register: __minio_manifest_file
      when: __minio_is_old

    - name: Check that the backup covers the drive
      novacorrente.platform._minio_drive:
        path: "{{ __minio_old_drive }}"
        buckets: "{{ __minio_restored }}"
      when: __minio_is_old

    - name: Test the restore
      ansible.builtin.command: platform-backup drill minio
      delegate_to: "{{ groups['backup'][0] }}"
      changed_when: true
      when: __minio_backs_up
  rescue: &failure
    - name: Note the failure  # noqa var-naming[no-role-prefix]
      ansible.builtin.set_fact:
        rollout_problems:
          - >-
            MinIO has not grown, and no object is lost. {{ inventory_hostname }}:
            {{ ansible_failed_result.stderr | default('') | trim or hold_cause }}
            Run this again. docs/guides/add-or-remove-a-host.md#grow-s3-to-three-hosts says how to stay on one host.

- name: Check the new nodes while the single one serves
  when: *no_problem
  vars: *state
  block:
    - name: Check the image and the space
      ansible.builtin.include_tasks: grow_nodes.yml
      when: "'minio' in group_names and __minio_old_host is truthy"
  rescue: *failure

- name: Stop the writers
  when: *no_problem
  vars: *state
  block:
    - name: Hold the applications that use S3
      ansible.builtin.import_tasks: ../../../playbooks/internal/tasks/hold.yml
      vars: {hold_apps: "{{ lookup('novacorrente.platform._backups', 'users', tiers=['minio']) }}"}
      when: __minio_old_host is truthy
  rescue: *failure

- name: Make the last backup and stop the node
  when: *no_problem
  vars: *state
  block:
    - *back_up
    - *not_deferred
    - *manifest

    - name: Stop the node
      ansible.builtin.command: docker compose --project-name minio stop
      changed_when: true
      when: __minio_is_old

    - name: Check that nothing was written after the backup
      novacorrente.platform._minio_drive:
        path: "{{ __minio_old_drive }}"
        buckets: "{{ __minio_restored }}"
        moment: "{{ __minio_manifest.to }}"
      when: __minio_is_old

    - name: Record that the objects have to be restored
      ansible.builtin.copy:
        content: "{{ __minio_recovery | combine({'minio': none}) | to_json }}"
        dest: "{{ backup_home }}/recovery.json"
        mode: "0600"
      delegate_to: "{{ groups['backup'][0] }}"
      when: __minio_is_old

    # Without this link, a later run goes on with the next step.
    - name: Give up the node's release
      ansible.builtin.file: {path: "{{ platform_root }}/minio/current", state: absent}
      when: __minio_is_old
  rescue: *failure

- name: Make room for the cluster
  when: *no_problem
  vars: *state
  block:
    - name: Remove the node, and set aside what is on the drives of the cluster
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: set_aside.yml}
      vars: {aside_tier: minio}
      when:
        - "'minio' in group_names"
        - __minio_old_host is truthy or (__minio_is_saved and 'minio' not in __minio_tiers)

    - name: Note that the cluster can be built
      ansible.builtin.set_fact: {__minio_is_cleared: true}
  rescue: *failure
