---
# Each variable is documented in meta/argument_specs.yml.
mongodb_image: "{{ platform_images.mongodb }}"
mongodb_version: "8.0"
mongodb_uid: 10030
mongodb_root: "{{ platform_root }}/mongodb"

mongodb_memory_limit: "{{ __platform_catalog.mongodb.limits.mongodb_memory_limit | default('1024m') }}"
mongodb_cpu_limit: 2.0
# Half of what is left of the limit after 1 GiB, as the server itself would take of a machine's memory.
mongodb_cache_gb: "{{ [0.25, ((mongodb_memory_limit | novacorrente.platform._size_in_bytes(0)) / 1073741824 - 1) / 2] | max | round(2) }}"
mongodb_max_connections: 2048
mongodb_open_files: 64000
mongodb_oplog_mb: 2048
mongodb_oplog_min_hours: 0
mongodb_slow_ms: 100
mongodb_slow_sample_rate: 1.0
mongodb_profilers: []
mongodb_parameters: {}
mongodb_quiesce_seconds: 5
mongodb_stop_grace_seconds: 120

mongodb_set_name: platform
mongodb_votes: 1
mongodb_hidden: false
mongodb_delay: 0
mongodb_priority: "{{ 0 if mongodb_hidden | bool or mongodb_delay | int or not mongodb_votes | int else 1 }}"
mongodb_replication_settings: {electionTimeoutMillis: 5000, heartbeatTimeoutSecs: 5}
mongodb_members: "{{ __mongodb_members }}"
mongodb_sync_timeout: 14400

mongodb_database: platform
mongodb_roles: >-
  {{ (__mongodb_example_roles if __mongodb_has_applier else [])
     + ([] if __mongodb_has_api else __mongodb_probe_roles) }}
mongodb_users:
  - name: admin
    password: "{{ mongodb_admin_password }}"
    roles: [{role: root}]
  - name: "api{{ __platform_login }}"
    password: "{{ mongodb_api_password | default('') }}"
    roles: [{role: readWrite, db: "{{ mongodb_database }}"}]
    state: "{{ 'present' if __mongodb_has_api else 'absent' }}"
  - name: "applier{{ __platform_login }}"
    password: "{{ mongodb_applier_password | default('') }}"
    roles: [{role: applier}]
    state: "{{ 'present' if __mongodb_has_applier else 'absent' }}"
  # The probe uses the account of the example API where there is one.
  - name: platform-probe
    password: "{{ (mongodb_admin_password ~ ':probe') | hash('sha256') }}"
    roles: [{role: platform-probe}]
    state: "{{ 'absent' if __mongodb_has_api else 'present' }}"
  - name: backup
    password: "{{ backup_mongodb_password | default('') }}"
    roles: [{role: backup}, {role: clusterMonitor}, {role: readWrite, db: ledger}]
    state: "{{ 'present' if groups['backup'] | default([]) else 'absent' }}"
mongodb_indexes: "{{ __mongodb_example_indexes if __platform_example_api else [] }}"
