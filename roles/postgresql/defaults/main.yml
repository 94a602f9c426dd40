---
# Each variable is documented in meta/argument_specs.yml.
postgresql_image: "{{ platform_images.postgresql }}"
postgresql_memory_limit: 1g
postgresql_cpu_limit: 2.0
postgresql_max_connections: 200
postgresql_pool_size: 20
postgresql_parameters: {}
postgresql_accounts: []
postgresql_wal_keep_limit: 4g
postgresql_leader_ttl: 20
postgresql_pause_timeout: 5
postgresql_drain_timeout: 15
postgresql_sync_timeout: 3600
