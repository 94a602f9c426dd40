---
# SPDX-License-Identifier: GPL-3.0-or-later
# One way back for all: where anything of a rollout failed, the members of this tier that it, or one that was killed before it, has brought to the new release
# return to the last proven one. Tiers and members that were changed last go first; the same gates, no canary.
- name: Take back what was changed, newest first
  hosts: "{{ rollout_back | join(',') or 'nobody' }}"
  gather_facts: false
  become: true
  serial: "{{ '100%' if rollout_steps.at_once | default(false) else 1 }}"
  ignore_unreachable: true
  vars:
    # There are no hosts yet when the playbook is read.
    rollout_hosts: "{{ hostvars | default({}) }}"
    rollout_known: "{{ groups['all'] | map('extract', rollout_hosts, ['rollout', 'plan']) | select('defined') | first | default({}) }}"
    # Members that need the same release go together, also where it was an earlier run that has brought them to this one.
    rollout_planned: "{{ rollout_known.tiers | default({}) }}"
    rollout_steps: "{{ rollout_planned[tier] | combine({'together': rollout_planned[tier].at_once}) if tier in rollout_planned else {} }}"
    # Of what is lost or unclear nobody knows a fault of the release.
    rollout_failed: "{{ groups['all'] | map('extract', rollout_hosts, 'rollout_outcomes') | select('defined') | map('dict2items') | flatten
      | selectattr('key', 'match', tier if rollout_apart | default(false) else '') | selectattr('value', 'in', ['back', 'failed']) | list | length > 0 }}"
    rollout_back: |-
      {%- set found = [] -%}
      {%- for host in (rollout_steps.roll | default([]) + groups[tier] | default([])) | unique | reverse if rollout_steps and rollout_failed -%}
      {%- set staged = rollout_hosts[host][tier ~ '_release'] | default({}) -%}
      {%- set changed = staged.state | default('') == 'current' or staged.unfinished | default(false) -%}
      {%- set outcome = (rollout_hosts[host].rollout_outcomes | default({}))[tier] | default('done' if changed else '') -%}
      {%- set before = (staged.proven | default([]) | first | default({})).release | default(staged.current | default('')) -%}
      {%- if outcome == 'done' and before and before != staged.release -%}{%- set _ = found.append(host) -%}{%- endif -%}
      {%- endfor -%}
      {{ found }}
    rollout_goes_back: true
    rollout_staged: "{{ lookup('ansible.builtin.vars', tier ~ '_release') }}"
    rollout_before: "{{ rollout_staged.proven | first | default({'release': rollout_staged.current}) }}"
    rollout_stays: "{{ rollout_steps.members[inventory_hostname].stays }}"
    platform_release: "{{ rollout_staged | combine({'state': 'changed', 'release': rollout_before.release}) }}"
  tasks:
    # As in playbooks/internal/roll.yml.
    - name: Have the backups of the tier wait
      ansible.builtin.include_role: &backups
        name: novacorrente.platform.rollout
        tasks_from: backups.yml
        rolespec_validate: false
      when: inventory_hostname == ansible_play_hosts_all | first
      # Members serve a release that is known to be bad: no backup is worth waiting for.
      vars: {backups_state: held, backups_of: ["{{ tier }}"], __rollout_backup_patience: 0}

    - name: Say that the member cannot go back
      ansible.builtin.set_fact:
        rollout_problems: "{{ rollout_problems | default([]) + [tier ~ ' on ' ~ inventory_hostname ~ ' keeps its release: ' ~ rollout_stays] }}"
      when: rollout_stays | length > 0

    - name: Take the member back
      when: rollout_stays | length == 0
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: member.yml
        rolespec_validate: false

    - name: Let the backups of the tier go on
      ansible.builtin.include_role: *backups
      when: inventory_hostname == ansible_play_hosts_all | last
      vars: {backups_state: resumed, backups_of: ["{{ tier }}"]}
