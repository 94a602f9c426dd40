---
# SPDX-License-Identifier: GPL-3.0-or-later
# A step of playbooks/rotate_secrets.yml. In: rotation_step, which is begin, next or end.
- name: Begin the run
  import_playbook: begin.yml

- name: Take the rotation one step on
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  run_once: true  # noqa run-once -- no host is asked
  vars:
    rotation_missing: "{{ lookup('novacorrente.platform._hosts', 'names') | difference(ansible_play_hosts) | sort }}"
  tasks:
    - name: Refuse a run that leaves something out
      ansible.builtin.fail:
        msg: >-
          {{ rotation_missing | join(', ') ~ ': not part of this run, or failed in it.' if rotation_missing else '--check, --tags or --skip-tags is given.' }}
          Each step must be complete on all hosts before the next begins.
      when: rotation_missing | length > 0 or ansible_check_mode or ansible_run_tags | list != ['all'] or ansible_skip_tags | length > 0
      tags: [always]

    - name: Write the secrets of the next step
      novacorrente.platform._secret_rotation:
        step: "{{ rotation_step }}"
        inventory: "{{ inventory_dir }}"
        pki: "{{ platform_pki_dir | default(lookup('novacorrente.platform.state', 'pki')) }}"
        names: "{{ rotate_secrets | default([]) }}"
        accepted: >-
          {{ query('novacorrente.platform._secret_names')
             + query('novacorrente.platform._secret_names', 'optional') | select('in', hostvars[inventory_hostname]) }}
        members_changed: "{{ rollout.plan.changes | default(0) > 0 }}"
      register: __rotation
      # The result has secrets. The next task shows the error.
      no_log: true
      failed_when: false

    - name: End with an error where that failed
      ansible.builtin.fail:
        msg: "{{ __rotation.msg }}"
      when: __rotation.variables is not defined

    # Ansible has read the inventory before the file changed.
    - name: Use them for the rest of the run
      ansible.builtin.set_fact:
        "{{ item }}": "{{ __rotation.variables[item] }}"  # noqa var-naming[no-jinja]
      loop: "{{ __rotation.variables | list }}"
      no_log: true

    - name: Say what has changed
      ansible.builtin.debug:
        msg: "{{ __rotation.names | join(', ') }}: changed. Commit {{ __rotation.file }} now. A run with the older file would bring the old secrets back."
      when: rotation_step == 'end'
