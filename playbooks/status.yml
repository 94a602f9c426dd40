---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows the health of all members and clusters as a table. It changes nothing, and fails if anything is unhealthy.
# That includes a backup that fails or is overdue, and a failed drill.
#   ansible-playbook playbooks/status.yml -i inventories/prod
# It refuses `--limit` and `tier`. To check one tier, use `gate.yml`.
#
# Options:
# - `status_file`: also write the report to this file on the controller, as JSON.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_whole: true, options_no_tier: "the status is about all tiers, and gate.yml checks one"}

- name: Look at the members
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  roles: [novacorrente.platform.platform]
  tasks:
    - name: Look at the members of the host
      novacorrente.platform._status:
        tiers: "{{ lookup('novacorrente.platform._rollout', 'mine') | map(attribute='tier') }}"
        root: "{{ platform_root | default('/srv/platform') }}"
        backups: "{{ backup_directory | default(platform_root | default('/srv/platform') ~ '/backup') }}"
        backup_place: "{{ groups['backup'].index(inventory_hostname) + 1 if 'backup' in group_names else 0 }}"
      register: platform_members
      # A host that cannot be looked at is part of the report.
      failed_when: false

# Each cluster is asked from one member that answers, and the clusters at the same time.
- name: Ask the gate of each cluster
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  ignore_unreachable: true
  strategy: ansible.builtin.free
  module_defaults:
    group/novacorrente.platform.gates:
      phase: preflight
      wait: false
      required: false
  vars: &views
    status_hosts: "{{ lookup('novacorrente.platform._hosts', 'names') }}"
    status_members: "{{ dict(status_hosts | zip(status_hosts | map('extract', hostvars, ['platform_members', 'tiers']) | map('default', none))) }}"
    status_observers: "{{ status_members | novacorrente.platform._observers
      | combine(lookup('novacorrente.platform._rollout', 'remote'), list_merge='append_rp') }}"
    status_asked: >-
      {{ lookup('novacorrente.platform._rollout', 'mine')
         | selectattr('tier', 'in', status_observers[inventory_hostname] | default([])) }}
    status_app_role: novacorrente.platform.app
  tasks:
    - name: Ask the gates of the applications at the same time
      novacorrente.platform._rollout_run:
        {do: ask_gates, tiers: "{{ status_asked | selectattr('role', 'eq', status_app_role) | map(attribute='tier') }}"}
      register: status_apps
      when: status_app_role in status_asked | map(attribute='role')

    - name: Ask the gate of the cluster
      ansible.builtin.include_role: {name: "{{ rollout_do.role }}", tasks_from: gate.yml, rolespec_validate: false}
      loop: "{{ status_asked | rejectattr('role', 'eq', status_app_role) }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }}"}
      vars: {tier: "{{ rollout_do.tier }}"}

- name: Report
  hosts: localhost
  gather_facts: false
  become: false
  vars: *views
  tasks:
    - name: Put the report together
      ansible.builtin.set_fact:
        status_report: "{{ status_members | novacorrente.platform._status_report(status_wanted, status_gates, status_backups,
          catalog=lookup('novacorrente.platform._catalog'),
          alerting=hostvars[groups['prometheus'] | default(status_hosts, true) | first | default('localhost')],
          repositories=hostvars[status_backup_host].backup_extra_repositories | default([], true),
          former=status_hosts | map('extract', hostvars, ['platform_members', 'former']) | select('defined') | combine,
          reports=dict(status_hosts | zip(status_hosts | map('extract', hostvars, ['platform_members', 'report'])
                                          | map('default', {}))),
          people=dict(status_hosts | zip(status_hosts | map('extract', hostvars, 'platform_people') | map('default', []))),
          lock_hosts=lookup('novacorrente.platform._hosts', 'lock hosts')) }}"
      vars:
        # The first one that has answered makes the backups. A standby has only the results of its last takeover.
        status_backup_host: >-
          {{ (status_backup_hosts | zip(status_backup_hosts | map('extract', status_members))
              | rejectattr('1', 'none') | map('first') | list + status_backup_hosts + ['localhost']) | first }}
        status_backup_hosts: "{{ groups['backup'] | default([]) }}"
        status_backups: "{{ hostvars[status_backup_host].platform_members.backups | default({}) }}"
        status_wanted: "{{ lookup('novacorrente.platform._rollout', 'members') }}"
        status_gates: >-
          {{ lookup('novacorrente.platform._rollout', 'gates', observers=status_observers)
             | combine(status_hosts | map('extract', hostvars, ['status_apps', 'gates']) | select('defined') | list) }}

    - name: Write the report as JSON
      ansible.builtin.copy:
        content: "{{ status_report | to_nice_json }}\n"
        dest: "{{ status_file }}"
        mode: "0644"
      # What an inventory says for its hosts would count here, too.
      vars: {ansible_become: false}
      # A report is no change of the platform.
      changed_when: false
      when: status_file | default('') | length > 0

    - name: Hand the report to the controller
      ansible.builtin.set_stats:
        data:
          platform_status: "{{ status_report | dict2items | rejectattr('key', 'eq', 'text') | items2dict }}"

    - name: Show the report
      ansible.builtin.debug:
        msg: "{{ status_report.text.splitlines() }}"

    - name: Fail if anything is unhealthy
      ansible.builtin.fail:
        msg: "{{ status_report.text.splitlines() | last }}"
      when: not status_report.ok
