---
# Asks the gate of the tier, for the cache and for the queue at the same time. The question (phase, target, ...) comes by module_defaults of
# group/novacorrente.platform.gates.
- name: Ask the gate of Redis
  novacorrente.platform.redis_gate: "{{ __redis_gate_options }}"
  register: redis_gate
  # Arguments hold a secret.
  no_log: "{{ platform_secure_logging }}"
