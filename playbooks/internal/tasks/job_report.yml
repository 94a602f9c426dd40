---
# SPDX-License-Identifier: GPL-3.0-or-later
# AWX deletes a job's files, and keeps its artifacts. In: job_report, with further keys of the artifact.
- name: Add the reports to the job's artifacts
  ansible.builtin.set_stats:
    data:
      platform_report: >-
        {{ job_report | default({}) | combine({'files': lookup('novacorrente.platform._state', 'job reports')}) }}
  run_once: true
  when: lookup('ansible.builtin.env', 'AWX_PRIVATE_DATA_DIR') | length > 0
