---
# SPDX-License-Identifier: GPL-3.0-or-later
# Restarts the member after the restore of a service whose drivers remember the data from before (backup.restart_clients in its descriptor).
- name: Read the member's release
  novacorrente.platform.release: {state: reported, tier: "{{ tier }}", root: "{{ platform_root }}"}
  register: __app_reported

- name: Restart the member
  when: __app_reported.current | default('') | length > 0
  module_defaults:
    novacorrente.platform.app_gate: {phase: after, target: "{{ inventory_hostname }}", min_healthy_time: 5}
  block:
    - name: Start its release again
      novacorrente.platform.release:
        state: active
        tier: "{{ tier }}"
        root: "{{ platform_root }}"
        release: "{{ __app_reported.current }}"
        restarted_since: "{{ rollout.started }}"
      throttle: 1

    - name: Wait until it takes requests
      ansible.builtin.import_tasks: gate.yml

    - name: Stop the containers from before the restore
      novacorrente.platform.release: {state: retired, tier: "{{ tier }}", root: "{{ platform_root }}"}
