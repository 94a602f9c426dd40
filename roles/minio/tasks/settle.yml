---
- name: Configure buckets, replication, policies and users
  # Arguments hold secrets, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.minio_settings: "{{ __minio_settle_options }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  vars:
    ansible_become: false
    ansible_pipelining: true
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
