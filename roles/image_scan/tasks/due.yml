---
# SPDX-License-Identifier: GPL-3.0-or-later
# A scan by hand promises no next one.
- name: Tell the monitoring when the next scheduled scan is overdue
  when:
    - "'prometheus' in group_names"
    - awx_schedule_id is defined or lookup('ansible.builtin.env', 'GITHUB_EVENT_NAME') == 'schedule'
  become: true
  block:
    - name: Create the directory of the metric
      ansible.builtin.file: {path: "{{ __image_scan_metrics }}", state: directory, mode: "0755"}

    - name: Write the metric
      ansible.builtin.copy:
        content: |
          platform_image_scan_due_seconds {{ now().timestamp() | int + 2 * 3600 * image_scan_alert_hours | int }}
        dest: "{{ __image_scan_metrics }}/scan.prom"
        mode: "0644"
