---
# SPDX-License-Identifier: GPL-3.0-or-later
# With certificates_required, a renewal that failed also fails the run. A name that waits for its DNS never does.
- name: Report the certificates that are missing or were not renewed
  when: __tls_lines | length > 0
  vars:
    __tls_report: "{{ tls_public if tls_public.problems is defined else tls_renewal | default({}) }}"
    __tls_problems: "{{ [inventory_hostname ~ ': '] | product(__tls_report.problems | default([])) | map('join') | list }}"
    __tls_lines: "{{ [__tls_problems, __tls_report.notes | default([])] | flatten }}"
  block:
    - name: Warn of the certificates that are missing or were not renewed
      ansible.builtin.debug:
        msg: "{{ ['WARNING: '] | product(__tls_lines) | map('join') | list }}"

    - name: Fail the run for a renewal that failed
      novacorrente.platform._rollout_run: {do: record, problem: "{{ item }}"}
      loop: "{{ __tls_problems }}"
      when: certificates_required | default(false)
