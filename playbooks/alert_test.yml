---
# SPDX-License-Identifier: GPL-3.0-or-later
# Sends a test alert to each channel and each person of the on-call rotation. It fails if one is not delivered.
#   ansible-playbook playbooks/alert_test.yml -i inventories/prod
# Each Alertmanager sends its own, and resolves it after 10 seconds. `--check` only lists the destinations.
# A host that does not answer is named and left out, unless no Alertmanager is left.
#
# Options:
# - `alert_test_only`: the name of one channel or person.
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Test the alert channels
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: Refuse a run without Alertmanager
      ansible.builtin.fail:
        msg: No host of this run is in the group prometheus, so no alert can be sent. See docs/guides/monitoring.md.
      when: groups['prometheus'] | default([]) | intersect(ansible_play_hosts_all) | length == 0
      run_once: true

    - name: Test the channels of this Alertmanager
      ansible.builtin.include_role:
        name: novacorrente.platform.prometheus
        tasks_from: alert_test.yml
        rolespec_validate: false
      when: "'prometheus' in group_names"
      vars: {__prometheus_test_only: "{{ alert_test_only | default('') }}"}
