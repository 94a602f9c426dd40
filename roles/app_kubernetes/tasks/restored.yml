---
# SPDX-License-Identifier: GPL-3.0-or-later
# Starts new pods after a restore. The old ones were stopped for it, or their drivers remember the data from before.
- name: Read the application's release
  novacorrente.platform._kubernetes_release: {state: reported, tier: "{{ tier }}"}
  register: __app_kubernetes_reported

- name: Replace the pods
  when: __app_kubernetes_reported.current | length > 0
  module_defaults:
    novacorrente.platform.kubernetes_gate: {phase: final}
  block:
    - name: Run after_restore as a Job
      novacorrente.platform._kubernetes_release:
        state: after_restore
        tier: "{{ tier }}"
        release: "{{ __app_kubernetes_reported.current }}"
  # The maintenance page ends even if the command fails.
  always:
    - name: Apply its release again
      novacorrente.platform._kubernetes_release:
        state: active
        tier: "{{ tier }}"
        release: "{{ __app_kubernetes_reported.current }}"
        recorded: true
        restarted: "{{ rollout.run }}"

    - name: Wait until the new pods are available
      ansible.builtin.import_tasks: gate.yml
