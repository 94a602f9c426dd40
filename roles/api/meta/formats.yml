---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
api_image: word
api_memory_mib: [6, 16777216]
api_sentinels: endpoints
api_mongodb_members: word
api_mongodb_replica_set: name
api_neo4j_members: endpoints
api_neo4j_max_lag: [0, 1000000]
api_mongodb_database: database
api_minio_endpoint: endpoint
api_cors_origins: origins
api_public_tables: tables
api_token_ttl: [60, 604800]
api_login_attempts_per_minute: [1, 10000]
api_cache_ttl: [0, 86400]
api_cache_mib: [1, 1073741824]
api_query_memory_mib: [1, 1073741824]
api_drain_seconds: [0, 300]
api_shutdown_grace_seconds: [1, 600]
