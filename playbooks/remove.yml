---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes the platform off all its hosts: its containers, units, timers and firewall rules. Data and backups stay.
#   ansible-playbook playbooks/remove.yml -i inventories/prod -e remove_confirm=<platform_name>
# `site.yml` brings it back with its data. Docker, other containers, the accounts and the settings of SSH stay.
#
# Options:
# - `remove_confirm` (required): the value of `platform_name`.
# - `remove_data`: `true` also deletes the data, and the backups on the hosts.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_whole: true, options_no_tier: this playbook removes the whole platform}

- name: Check the confirmation
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  vars:
    remove_name: "{{ platform_name | default('novacorrente') }}"
  tasks:
    - name: Refuse a missing confirmation
      ansible.builtin.fail:
        msg: Nothing was changed. This ends the site. Confirm it with -e remove_confirm={{ remove_name }}.
      when: remove_confirm | default('') != remove_name
      run_once: true

    - name: Refuse an unclear answer about the data
      ansible.builtin.fail:
        msg: Nothing was changed. remove_data is {{ remove_data | to_json }}. Accepted is true or false.
      when: remove_data | default(false) | string | lower not in ['true', 'false']
      run_once: true

    - name: Check that all hosts answer
      ansible.builtin.ping:

- name: Take the lock of the platform
  import_playbook: internal/open.yml

- name: Remove the services
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars_files: [../roles/rollout/vars/main.yml]
  tasks:
    - name: Remove this host's services
      block:
        - name: Stop the timers of backups and jobs
          novacorrente.platform._removal: {what: timers}

        # With a task for each tier, callers have stopped on all hosts before what they use.
        - name: Stop the members
          ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: stop.yml}
          vars:
            stop_members: ["{{ stop_member }}"]
          loop_control: {loop_var: stop_member}
          loop: "{{ lookup('novacorrente.platform._teardown', 'stop', tiers='all').tiers }}"

        - name: Remove the containers, units, timers and firewall rules
          novacorrente.platform._removal: {what: services, root: "{{ platform_root | default('/srv/platform') }}"}
      rescue:
        - name: Note the failure
          ansible.builtin.set_fact:
            rollout_problems: ["{{ inventory_hostname }}: {{ __rollout_cause }}"]

- name: Report and release the lock
  import_playbook: internal/close.yml

- name: Delete the data
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  tasks:
    - name: Delete the data and the backups
      novacorrente.platform._removal:
        what: data
        root: "{{ platform_root | default('/srv/platform') }}"
        tiers: "{{ lookup('novacorrente.platform._catalog') | list }}"
      when: remove_data | default(false) | bool
      register: remove_deleted

    - name: Forget that this project has deployed stores
      ansible.builtin.file:
        path: "{{ inventory_dir }}/.platform/stores-{{ inventory_dir | basename }}.txt"
        state: absent
      delegate_to: localhost
      vars: {ansible_become: false, ansible_python_interpreter: "{{ ansible_playbook_python }}"}
      when: remove_data | default(false) | bool
      run_once: true

    - name: Name what was not deleted
      ansible.builtin.debug:
        msg: "WARNING: {{ inventory_hostname }} still has {{ remove_deleted.left | join(', ') }}."
      when: remove_deleted.left | default([]) | length > 0
