---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of playbooks/ca_rotation.yml: takes the replacement of the private CA on where it is in phase `tls_completed_phase`, if that is complete on all
# members.
- name: Begin the run
  import_playbook: begin.yml

- name: Take the rotation of the CA a phase on
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Make sure that no host is missing
      ansible.builtin.assert:
        that: ca_missing | length == 0
        fail_msg: >-
          {{ ca_missing | join(', ') }}: not part of this run, or failed in it. A phase must be complete on all hosts
          before the next begins. Bring them back, or take them out of the inventory, and run this again.
        quiet: true
      vars: {ca_missing: "{{ lookup('novacorrente.platform._hosts', 'names') | difference(ansible_play_hosts) }}"}
      run_once: true

    # What runs against what is wanted, as every converge asks it. Nothing is staged or switched.
    - name: Compare the members with their releases
      ansible.builtin.include_role: {name: "{{ rollout_do.role }}", rolespec_validate: false, apply: {check_mode: true}}
      loop: "{{ lookup('novacorrente.platform._rollout', 'mine') if tls_completed_phase != 'none' else [] }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }}"}
      vars: {tier: "{{ rollout_do.tier }}"}

    - name: Make sure that all members have taken the phase up
      ansible.builtin.assert:
        that: ca_behind | length == 0
        fail_msg: >-
          {{ ca_behind | join(', ') }} on {{ inventory_hostname }}: not at the release that this phase asks for. Run this again once site.yml has brought it
          there.
        quiet: true
      vars: {ca_behind: "{{ lookup('novacorrente.platform._rollout', 'behind') }}"}
      when: tls_completed_phase != 'none'

    - name: Take the rotation on
      ansible.builtin.include_role:
        name: novacorrente.platform.tls
        tasks_from: rotate.yml
      # Clients outside the platform have to be given both certificates first, where there are any.
      when: tls_completed_phase != 'trust' or not ca_rotation_pause | default(false) | bool

- name: Save the CA on the hosts
  import_playbook: state_save.yml
