---
# SPDX-License-Identifier: GPL-3.0-or-later
# Finds where rollback_with_data.yml leads, and changes nothing. `corrente rollback` reads the answer from plan_file.
- name: Find out whether a host is off
  import_playbook: roll_call.yml

- name: Choose the recovery point
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Read which data the applications have
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]

    - name: Find the point, its releases, and the writes that would be set aside
      novacorrente.platform._recovery_point: {do: choose, file: "{{ plan_file | default('') }}"}
      run_once: true
