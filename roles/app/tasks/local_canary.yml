---
# SPDX-License-Identifier: GPL-3.0-or-later
# The edge gives both slots an equal share, and repeats a failed GET on the other one.
- name: Compare the new release with the old one beside it
  module_defaults:
    novacorrente.platform.app_gate:
      beside_seconds: "{{ platform_canary_seconds }}"
      min_healthy_time: "{{ rollout_gate_healthy_time }}"
      healthy_deadline: "{{ rollout_gate_deadline }}"
  block:
    - name: Watch the canary
      ansible.builtin.import_tasks: gate.yml

    - name: Show the canary's evidence
      ansible.builtin.debug:
        msg: "{{ tier }} on {{ inventory_hostname }}, canary of {{ __app_gate.elapsed | round | int }} s: {{ __app_gate.observed.evidence }}"
      when: __app_gate is not unreachable
      register: __app_evidence

    - name: Keep the evidence for the report
      ansible.builtin.set_fact: {rollout_notes: "{{ rollout_notes | default([]) + [__app_evidence.msg] }}"}  # noqa var-naming[no-role-prefix]
      when: __app_evidence is not skipped
  always:
    # The diagnostics come before the rollback, and take some seconds.
    - name: Drain a canary that has failed
      novacorrente.platform.haproxy_server:
        state: drained
        servers: ["{{ __app_server }}{{ rollout_switched.slot }}"]
        instead: ["{{ __app_server }}{{ rollout_old_slot }}"]
        timeout: 1
        why: a failed canary on {{ inventory_hostname }}
        root: "{{ platform_root }}"
      delegate_to: "{{ item }}"
      loop: "{{ __app_edges if __app_gate.verdict | default('') == 'fail' else [] }}"
      failed_when: false
      ignore_unreachable: true
