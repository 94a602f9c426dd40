---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of the edge
  novacorrente.platform.http_gate: "{{ __edge_gate_options }}"
  register: edge_gate
