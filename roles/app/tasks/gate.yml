---
# For status.yml, gate.yml and restores. A rollout calls the module itself (plugins/plugin_utils/_rollout/steps/calls.py).
# The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of the application
  block:
    - name: Ask the gate of the member
      novacorrente.platform.app_gate:
        tier: "{{ tier }}"
        root: "{{ platform_root }}"
        member: "{{ {'name': inventory_hostname, 'address': __platform_ip} if __app_tier.ports else omit }}"
        peers: "{{ dict(__app_others | zip(__app_others | novacorrente.platform.addresses(hostvars))) }}"
        slots: "{{ __app_tier['update'].slots }}"
        enough_requests: "{{ platform_canary_requests }}"
      register: __app_gate
  always:
    - name: Hand the answer to the rollout
      ansible.builtin.set_fact:
        "{{ __app_tier.prefix }}_gate": "{{ __app_gate }}"
