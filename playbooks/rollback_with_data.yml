---
# SPDX-License-Identifier: GPL-3.0-or-later
# Returns an application to the release and the data that it had before its last migration.
#   ansible-playbook playbooks/rollback_with_data.yml -i inventories/prod -e rollback_app=shop -e restore_confirm=<platform_name>
# Applications that share the data go with it. They are stopped meanwhile, and their visitors get the maintenance page.
# Before that, the point is checked and put beside the live data, and the hosts pull the old images.
# Later writes are set aside, and the run says how to get them back. If it is interrupted, run it again.
# The inventory still describes the newer release. Change it before the next `site.yml`.
#
# Options:
# - `rollback_app` (required): the application.
# - `restore_confirm`: the value of `platform_name`. Without it, the run only says which writes it would set aside, and fails.
# - `restore_check`: `false` stops the applications first, and loads the data while they are stopped.
# - `rollback_point`: another recovery point, or its last four characters. A point has the name of the run that made it.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  # A restore goes on when its controller dies.
  vars: {options_whole: true, options_no_tier: name the application by rollback_app, lock_heartbeat: 0}

# plugins/plugin_utils/_rollout/sequences/data_rollback.py has the sequence.
- name: Return to the recovery point
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  # The play would end the run with its last host, before the lock is released.
  ignore_unreachable: true
  vars_files: [backup.yml]
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Read which data the applications have
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]

    - name: Check the point, hold the applications, return the data, and start the releases of that time
      ansible.builtin.import_tasks: internal/tasks/roll_back_data.yml

- name: Check the hosts, and release the lock
  import_playbook: internal/close.yml
