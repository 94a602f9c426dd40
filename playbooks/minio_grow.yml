---
# SPDX-License-Identifier: GPL-3.0-or-later
# Replaces the single node of MinIO by a cluster with the same objects. Add the new hosts to the group `minio` first.
#   ansible-playbook playbooks/minio_grow.yml -i inventories/prod -e restore_confirm=<platform_name>
# The applications that use S3 are stopped while its last backup is restored into the cluster.
# Older versions of objects stay on the old drive, which is kept. If the run fails or is killed, run it again.
#
# Options:
# - `restore_confirm` (required): the value of `platform_name`.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_whole: true}

- name: Check what is asked for
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  vars_files: [backup.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Check that MinIO can grow
      ansible.builtin.import_tasks: ../roles/minio/tasks/grow_check.yml

- name: Validate the inventory and the hosts
  import_playbook: validate.yml

- name: Take the lock of the platform
  import_playbook: internal/open.yml

- name: Prepare the new hosts while the node serves
  import_playbook: internal/run.yml
  vars: {rollout_sequence: set-up, rollout_goes_on: true}

- name: Back up the single node and remove it
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars_files: [backup.yml, ../roles/rollout/vars/main.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Back up the node and remove it
      ansible.builtin.include_role: {name: novacorrente.platform.minio, tasks_from: grow.yml, rolespec_validate: false}

- name: Report and release the lock
  import_playbook: internal/close.yml

- name: Prepare the recovery
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Make sure that no step was left out
      ansible.builtin.assert:
        that: __minio_is_cleared is defined
        fail_msg: MinIO has not grown, because a host has failed. Run this again.
        quiet: true

    # A fact, because disaster_recovery.yml sets a variable of this name.
    - name: Limit the recovery to MinIO
      ansible.builtin.set_fact: {restore_tier: minio}

- name: Build the cluster and restore the objects
  import_playbook: disaster_recovery.yml

- name: Report the growth
  hosts: backup[0]
  gather_facts: false
  tasks:
    - name: Say what has moved, and what stays
      ansible.builtin.debug:
        msg: >-
          MinIO runs on {{ groups['minio'] | join(', ') }}. The single node took no write after its last backup, so the
          time that the recovery reports as lost has no object. The old drive stays until you delete it.
