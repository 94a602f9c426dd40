---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of MinIO
  novacorrente.platform.minio_gate: "{{ __minio_gate_options }}"
  register: minio_gate
  # The library of MinIO is on the controller. Arguments hold a secret.
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  no_log: "{{ platform_secure_logging }}"
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
