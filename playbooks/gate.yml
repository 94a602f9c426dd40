---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the health gate of one tier. It changes nothing, and fails unless the gate passes.
#   ansible-playbook playbooks/gate.yml -i inventories/prod -e tier=redis
#   ansible-playbook playbooks/gate.yml -i inventories/prod -e tier=redis -e gate_phase=before -e gate_target=data1
# Options:
# - `tier` (required): a tier or an application.
# - `gate_phase`: `preflight` (default) checks the cluster, `before` whether the target may stop, and `after` whether it has recovered.
# - `gate_target`: the host that the check is about.
# - `gate_from`: the member that runs the check. Default: a member other than the target.
# - `gate_expect_version`: the version that the target must report.
# - `gate_policy`: `strict` (default), `no_worse` with the known findings in `gate_baseline`, or `forced` with a reason in `gate_forced_because`.
# - `gate_wait`: `false` checks once. Default: `true`.
# - `gate_healthy_deadline`: the timeout in seconds. Default: 300.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_needed: [tier], options_whole: true}

- name: Ask the gate of the tier
  hosts: "{{ gate_alone | join(',') if gate_tier.gate.scope | default('') == 'member' else gate_observer }}"
  gather_facts: false
  become: true
  vars:
    gate_tier: "{{ lookup('novacorrente.platform._catalog')[tier | default('')] | default({}) }}"
    gate_members: "{{ gate_tier.hosts | default([]) }}"
    gate_about: "{{ [gate_target | default('')] | select | list }}"
    # Members that do not know each other are each asked about themselves.
    gate_alone: "{{ gate_about or gate_members }}"
    # From another member than the one it is about, where there is one.
    gate_observer: "{{ ([gate_from | default('')] + gate_members | difference(gate_about) + gate_members) | select | first | default('nobody') }}"
  module_defaults:
    group/novacorrente.platform.gates:
      phase: "{{ gate_phase | default('preflight', true) }}"
      target: "{{ gate_target | default('') }}"
      expect_version: "{{ gate_expect_version | default('') }}"
      policy: "{{ gate_policy | default('strict', true) }}"
      baseline: "{{ gate_baseline | default([]) }}"
      forced_because: "{{ gate_forced_because | default('') }}"
      wait: "{{ gate_wait | default('') | string or true }}"
      healthy_deadline: "{{ gate_healthy_deadline | default(300, true) }}"
      required: false
  tasks:
    - name: Ask the gate
      ansible.builtin.include_role: {name: "{{ gate_tier.role }}", tasks_from: gate.yml, rolespec_validate: false}

    - name: Say what it answered
      ansible.builtin.assert:
        that: gate_answer.verdict | default('unknown') == 'pass'
        success_msg: "{{ gate_answer.msg.splitlines() }}"
        fail_msg: "{{ gate_answer.msg.splitlines() }}"
      vars:
        gate_answer: "{{ lookup('ansible.builtin.vars', gate_tier.prefix ~ '_gate') }}"
