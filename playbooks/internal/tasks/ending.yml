---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Show the report of a restore as JSON
  ansible.builtin.debug: {msg: "{{ rollout.result.report }}"}
  run_once: true
  when: rollout.result.report | default('') | length > 0

- name: Add the report to the job's artifacts
  ansible.builtin.import_tasks: job_report.yml
  when: rollout.ending.event is defined
  vars:
    job_report:
      rollout:
        run: "{{ rollout.run | default('') }}"
        outcome: "{{ rollout.ending.event }}"
        text: "{{ rollout.ending.text }}"

- name: End with an error if something went wrong
  ansible.builtin.fail: {msg: "{{ rollout.ending.findings }}"}
  run_once: true
  when: rollout.ending.findings | default([]) | length > 0
