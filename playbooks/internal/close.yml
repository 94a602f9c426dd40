---
# SPDX-License-Identifier: GPL-3.0-or-later
# The end of every rollout. It releases the lock, notifies people, and fails the run if there were problems.
- name: Close the rollout
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  # open.yml has taken the lock, whichever tags were asked for.
  tags: [always]
  tasks:
    # Only after the last tier has passed, as a rollback leads to what is recorded here.
    - name: Record the release set that passed
      novacorrente.platform.rollout_run: {do: finish}
      run_once: true
      when: lookup('novacorrente.platform.rollout', 'has_passed')

    - name: Keep the records of what was changed in escrow
      ansible.builtin.include_role: {name: novacorrente.platform.backup, tasks_from: records.yml, rolespec_validate: false}
      when: lookup('novacorrente.platform.rollout', 'escrows')

    - name: Record the result of the update
      novacorrente.platform.image_update: {do: end}
      delegate_to: "{{ rollout.keeper }}"
      run_once: true
      when: __update is defined

    - name: Release the platform's lock, and report
      novacorrente.platform.rollout_run: {do: close}
      register: rollout_ending
      run_once: true

    - name: Add the report to the job's artifacts
      ansible.builtin.import_tasks: tasks/job_report.yml
      vars:
        job_report:
          rollout:
            run: "{{ rollout.run | default('') }}"
            outcome: "{{ rollout_ending.event }}"
            text: "{{ rollout_ending.text }}"

    - name: End with an error if something went wrong
      ansible.builtin.fail: {msg: "{{ rollout_ending.findings }}"}
      run_once: true
      when: rollout_ending.findings | length > 0
