---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of the API
  novacorrente.platform.http_gate:
    members: "{{ __api_asked | novacorrente.platform.members(hostvars, __api_slots.a, __api_slots.b) }}"
    started_key: started
    ca_file: "{{ platform_root }}/api/live/tls/ca.crt"
    through: "https://{{ platform_domain }}/health"
    edge_tls_name: "{{ __platform_edge_tls_name }}"
    through_address: "{{ platform_vip }}:443"
  register: api_gate
  vars:
    # Whoever goes on without a host that does not answer has said so by the policy. It takes nothing from the others: they start first.
    __api_there: "{{ groups['api'] | map('extract', hostvars, 'api_release') | map('default', {}) | map(attribute='state', default='') }}"
    __api_staged: "{{ groups['api'] | zip(__api_there) | selectattr(1) | map('first') | list }}"
    __api_asked: "{{ __api_staged if __api_staged and rollout_policy | default('strict', true) != 'strict' else groups['api'] }}"
