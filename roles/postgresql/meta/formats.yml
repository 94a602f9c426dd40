---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
postgresql_image: word
postgresql_memory_limit: compose_size
postgresql_etcd_memory_limit: compose_size
postgresql_transaction_pooler_memory_limit: compose_size
postgresql_session_pooler_memory_limit: compose_size
postgresql_router_memory_limit: compose_size
postgresql_exporter_memory_limit: compose_size
postgresql_max_connections: [25, 10000]
postgresql_pool_size: [1, 10000]
postgresql_parameters: line
postgresql_parameters.<key>: name
postgresql_wal_keep_limit: compose_size
postgresql_leader_ttl: [20, 3600]
postgresql_pause_timeout: [1, 20]
postgresql_drain_timeout: [1, 45]
