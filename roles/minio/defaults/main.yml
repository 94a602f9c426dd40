---
# Each variable is documented in meta/argument_specs.yml.
minio_image: "{{ platform_images.minio }}"
minio_uid: 10010
minio_root: "{{ platform_root }}/minio"
minio_drives: "{{ [minio_root ~ '/data'] if groups['minio'] | default([]) | length == 1
  else [minio_root ~ '/data1', minio_root ~ '/data2'] }}"
minio_members: "{{ groups['minio'] | novacorrente.platform.addresses(hostvars) }}"
minio_admin_endpoints: "{{ minio_members | map('regex_replace', '$', ':9000') | list }}"
minio_parity: ""
minio_region: us-east-1
minio_root_user: platform-root
minio_metrics_auth: jwt
minio_stale_upload_hours: 168
minio_memory_limit: "{{ __platform_catalog.minio.limits.minio_memory_limit | default('1024m') }}"
minio_cpu_limit: 2.0
minio_environment: {}

minio_buckets: "{{ (__minio_example_buckets if __platform_example else []) + __minio_platform_buckets }}"
minio_replication: {}
minio_policies: "{{ __minio_policies | selectattr('name', 'in', __minio_accounts | dict2items | selectattr('value') | map(attribute='key') + ['backup']) }}"
minio_users:
  - access_key: "api{{ __platform_login }}"
    secret_key: "{{ minio_api_secret_key | default('') }}"
    policies: [api]
    state: "{{ 'present' if __minio_accounts.api else 'absent' }}"
  - access_key: "pipeline{{ __platform_login }}"
    secret_key: "{{ minio_pipeline_secret_key | default('') }}"
    policies: [pipeline]
    state: "{{ 'present' if __minio_accounts.pipeline else 'absent' }}"
  - access_key: platform-probe
    secret_key: "{{ ((minio_root_password ~ ':probe') | hash('sha256'))[:40] }}"
    policies: [platform-probe]
    state: "{{ 'present' if __minio_accounts['platform-probe'] else 'absent' }}"
  - access_key: backup
    secret_key: "{{ backup_minio_secret_key | default('') }}"
    policies: [backup]
    state: "{{ 'present' if groups['backup'] | default([]) else 'absent' }}"
