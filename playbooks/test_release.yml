---
# SPDX-License-Identifier: GPL-3.0-or-later
# Tests an application's new release and its migration on a copy of the newest backup. Production is not changed.
#   ansible-playbook playbooks/test_release.yml -i inventories/prod -e test_release_app=shop
# It fails if the migration fails, a lock lasts too long, a rollback would not be safe, or the new release fails its probe
# or a page that visitors use.
#
# Options:
# - `test_release_app` (required): an application of `platform_apps`.
# - `test_release_image`: the image to test. Default: the inventory's.
# - `test_release_from`: the image of the old release. Default: the one that runs.
# - `test_release_file`: a file on the controller that gets the result as JSON.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check the options
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tasks:
    - name: Refuse options that cannot work
      novacorrente.platform._app_copy: {do: check, of: test}
      run_once: true

    - name: Ask the edge
      ansible.builtin.import_tasks: internal/tasks/visits.yml
      vars: {visited_apps: ["{{ test_release_app }}"]}

- name: Put new images into the registry
  import_playbook: internal/copy_images.yml
  vars: {copy_images_wanted: true}

- name: Test the release
  hosts: "{{ lookup('novacorrente.platform._hosts', 'acting', group='backup') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Restore a copy, migrate it, and check both releases
      novacorrente.platform._app_copy: {do: test}
      when: not ansible_check_mode
