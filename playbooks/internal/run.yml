---
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the sequence `rollout_sequence` of the engine (plugins/plugin_utils/_driver/sequences.py), and the tasks that
# it asks for. With `rollout_goes_on` it keeps what earlier plays have recorded.
# Gives all hosts `rollout`: run, its name; started, in seconds since 1970; plan; and keeper, the host that keeps the
# lock below its directory keeper_root. lock_hosts has these two for all lock hosts.
- name: Begin the run
  import_playbook: begin.yml
  vars: {begin_loads: false}

- name: "Run the sequence: {{ rollout_sequence | default('') }}"
  # Hosts in no tier may have leftovers. The lookup prepares what all tasks inherit from the main process.
  hosts: "{{ lookup('novacorrente.platform._hosts', 'faulty') }},{{ rollout_hosts | default('all') }}"
  gather_facts: false
  become: true
  vars_files: [../vars/backup.yml]
  tasks:
    # A playbook may have several rollouts, as playbooks/ca_rotation.yml has.
    - name: Begin without problems and notes
      ansible.builtin.set_fact: {rollout_problems: [], rollout_notes: []}
      run_once: true
      when: not rollout_goes_on | default(false)

    - name: Advance the run
      ansible.builtin.import_tasks: tasks/advance.yml

    - name: Report the result
      ansible.builtin.include_tasks: tasks/ending.yml
      when: >-
        (rollout.ending.findings | default([]) or rollout.result.report | default('')
         or lookup('ansible.builtin.env', 'AWX_PRIVATE_DATA_DIR')) | length > 0
