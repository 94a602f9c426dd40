---
- name: Configure buckets, replication, policies and users
  # Arguments hold secrets, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.minio_settings:
    endpoints: "{{ minio_admin_endpoints }}"
    ca_certificate: "{{ platform_ca_certificate }}"
    access_key: "{{ minio_root_user }}"
    secret_key: "{{ minio_root_password }}"
    region: "{{ minio_region }}"
    buckets: "{{ minio_buckets + __minio_app_buckets | map('community.general.dict_kv', 'name') | map('combine', {'noncurrent_days': 30}) | list }}"
    replication: "{{ minio_replication or omit }}"
    policies: "{{ minio_policies + __minio_apps | map(attribute='policy') | list + __minio_people.policies }}"
    users: "{{ minio_users + __minio_apps | map(attribute='user') | list + __minio_people.users
      + __platform_ended_logins | map('community.general.dict_kv', 'access_key') | map('combine', {'state': 'absent'}) | list }}"
    tracked: "{{ minio_users | map(attribute='access_key') | reject('in', __platform_own_logins) | list }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  vars:
    __minio_people: "{{ __platform_people | novacorrente.platform._people_accounts('s3') }}"
    __minio_app_buckets: "{{ __minio_apps | selectattr('state', 'eq', 'present') | map(attribute='buckets') | flatten | unique
      | reject('in', minio_buckets | map(attribute='name') | list) | list }}"
    ansible_become: false
    ansible_pipelining: true
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
