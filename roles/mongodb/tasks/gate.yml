---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of MongoDB
  novacorrente.platform.mongodb_gate: "{{ __mongodb_gate_options }}"
  register: mongodb_gate
