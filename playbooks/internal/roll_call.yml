---
# SPDX-License-Identifier: GPL-3.0-or-later
# The first play of a playbook that can go on without one host. Such a host is in no later play.
# The play has hosts once a run, on a platform with three lock hosts. In: __needs_all_hosts, to leave it out.
- name: Find out whether a host is off
  hosts: "{{ lookup('novacorrente.platform._hosts', 'roll call') }}"
  gather_facts: false
  become: true
  tags: [always]
  tasks:
    - name: Ask each host, and go on without one that is off
      novacorrente.platform._rollout_run: {do: roll_call}
      run_once: true
