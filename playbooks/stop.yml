---
# SPDX-License-Identifier: GPL-3.0-or-later
# Stops all members of some tiers at once. This is an outage, which lasts until `site.yml` starts them again.
#   ansible-playbook playbooks/stop.yml -i inventories/prod -e tier=neo4j -e stop_confirm=<platform_name>
# Use it where members cannot be changed one by one: after their certificates have expired, or for a new root password of MinIO. It makes no health check first.
#
# Options:
# - `tier` (required): tiers or applications, separated by commas, or `all`.
# - `stop_confirm` (required): the value of `platform_name`.
- name: Check the inventory
  import_playbook: internal/begin.yml

- name: Check what is asked for
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    stop_problems: "{{ lookup('novacorrente.platform._teardown', 'stop', tiers=tier | default('')).problems }}"
    stop_name: "{{ platform_name | default('novacorrente') }}"
  tasks:
    - name: Refuse unknown tiers and a missing confirmation
      ansible.builtin.fail:
        msg: "Nothing was changed. {{ stop_problems | first | default('This is an outage. Confirm it with -e stop_confirm=' ~ stop_name ~ '.') }}"
      when: stop_problems | length > 0 or stop_confirm | default('') != stop_name
      run_once: true

- name: Take the lock of the platform
  import_playbook: internal/open.yml
  vars: {options_several_tiers: true}

- name: Stop the tiers
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Stop this host's members
      block:
        # With a task for each tier, callers have stopped on all hosts before what they use.
        - name: Stop the members
          ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: stop.yml}
          vars:
            stop_members: ["{{ stop_member }}"]
          loop_control: {loop_var: stop_member}
          loop: "{{ lookup('novacorrente.platform._teardown', 'stop', tiers=tier | default('')).tiers }}"
      rescue:
        - name: Note the failure
          ansible.builtin.set_fact:
            rollout_problems: ["{{ inventory_hostname }}: {{ __rollout_cause }}"]

- name: Report and release the lock
  import_playbook: internal/close.yml
