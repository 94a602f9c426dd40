---
# Each variable is documented in meta/argument_specs.yml.
postgresql_image: "{{ platform_images.postgresql }}"
postgresql_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_memory_limit | default('1g') }}"
postgresql_etcd_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_etcd_memory_limit | default('256m') }}"
postgresql_transaction_pooler_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_transaction_pooler_memory_limit | default('96m') }}"
postgresql_session_pooler_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_session_pooler_memory_limit | default('96m') }}"
postgresql_router_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_router_memory_limit | default('192m') }}"
postgresql_exporter_memory_limit: "{{ __platform_catalog.postgresql.limits.postgresql_exporter_memory_limit | default('64m') }}"
postgresql_cpu_limit: 2.0
postgresql_max_connections: 200
postgresql_pool_size: 20
postgresql_parameters: {}
postgresql_extensions: []
postgresql_accounts: []
postgresql_wal_keep_limit: 4g
postgresql_leader_ttl: 20
postgresql_pause_timeout: 5
postgresql_drain_timeout: 15
postgresql_sync_timeout: 3600
