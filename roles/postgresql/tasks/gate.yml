---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of PostgreSQL
  novacorrente.platform.postgresql_gate: "{{ __postgresql_gate_options }}"
  register: postgresql_gate
  # Arguments hold a secret.
  no_log: "{{ platform_secure_logging }}"
