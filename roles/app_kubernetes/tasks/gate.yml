---
# SPDX-License-Identifier: GPL-3.0-or-later
# The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of the application
  vars:
    __app_kubernetes_cluster: "{{ __app_settings.cluster }}"
  block:
    - name: Ask the gate of the application in its cluster
      novacorrente.platform.kubernetes_gate:
        name: "{{ tier }}"
        namespace: "{{ __app_kubernetes_cluster.namespace }}"
        kubeconfig: "{{ __app_kubernetes_cluster.kubeconfig }}"
        context: "{{ __app_kubernetes_cluster.context }}"
      delegate_to: localhost
      become: false
      vars:
        ansible_become: false
        ansible_python_interpreter: "{{ ansible_playbook_python }}"
      register: __app_kubernetes_gate
  always:
    - name: Hand the answer to the rollout
      ansible.builtin.set_fact:
        "{{ __platform_catalog[tier].prefix }}_gate": "{{ __app_kubernetes_gate | combine({'remote': __app_kubernetes_status}) }}"  # noqa var-naming[no-jinja]
      vars:
        # What the module status would say of a member on a host.
        __app_kubernetes_status:
          place: cluster {{ __app_kubernetes_cluster.name }}
          release: "{{ __app_kubernetes_gate.observed.release | default('') }}"
          services: [{version: "", image: "{{ __app_kubernetes_gate.observed.image | default('') }}"}]
          certificate_days: null
          faults: "{{ __app_kubernetes_gate.reasons | default([]) | map(attribute='code') | unique }}"
