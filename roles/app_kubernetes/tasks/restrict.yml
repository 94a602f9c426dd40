---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Admit only the edge
  module_defaults:
    novacorrente.platform.kubernetes_gate: {phase: final}
  block:
    - name: Replace the pods by ones that require the edge's certificate
      novacorrente.platform._kubernetes_release: {state: restricted, tier: "{{ tier }}"}

    - name: Wait until the new pods are available
      ansible.builtin.import_tasks: gate.yml
