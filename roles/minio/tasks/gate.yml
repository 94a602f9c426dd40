---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of MinIO
  novacorrente.platform.minio_gate:
    members: "{{ groups['minio'] | novacorrente.platform.members(hostvars, 9000) }}"
    ca_file: "{{ platform_pki_dir }}/ca.crt"
    access_key: "{{ minio_root_user }}"
    secret_key: "{{ minio_root_password }}"
    region: "{{ minio_region }}"
    probe_bucket: "{{ minio_buckets | reject('in', __minio_locked) | map(attribute='name') | first | default('') }}"
  register: minio_gate
  # The library of MinIO is on the controller. Arguments hold a secret.
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  no_log: "{{ platform_secure_logging }}"
  vars:
    # What is written there cannot be removed.
    __minio_locked: "{{ minio_buckets | selectattr('locked_days', 'defined') | selectattr('locked_days') }}"
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
