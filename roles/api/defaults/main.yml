---
# Each variable is documented in meta/argument_specs.yml.
api_image: "{{ platform_images.api }}"
api_uid: 10001
api_memory_mib: 1024
api_cpus: 1.0
api_kubernetes: {}
api_log_level: info
api_version: "{{ api_image.split('@sha256:')[1][:12] if '@sha256:' in api_image else api_image.split(':')[-1] }}"
api_cors_origins: ["https://{{ platform_domain }}"]
api_public_tables: []
api_users: {}
api_token_ttl: 3600
api_login_attempts_per_minute: 10
api_cache_ttl: 300
api_cache_mib: 256
api_query_memory_mib: 256
api_drain_seconds: 0
api_shutdown_grace_seconds: 20
api_minio_endpoint: ""
api_minio_access_key: "api{{ __platform_login }}"
api_bucket_bronze: bronze
api_bucket_silver: silver
api_bucket_gold: gold
api_sentinels: []
api_redis_username: api
api_mongodb_members: "{{ groups['mongodb'] | default([]) | novacorrente.platform.addresses(hostvars) | map('regex_replace', '$', ':27017') | list }}"
api_mongodb_replica_set: "{{ __platform_mongodb_set_name }}"
api_mongodb_database: "{{ __platform_mongodb_database }}"
api_mongodb_username: "api{{ __platform_login }}"
api_mongodb_password: "{{ mongodb_api_password | default('') }}"
api_neo4j_members: "{{ groups['neo4j'] | novacorrente.platform.addresses(hostvars) | map('regex_replace', '$', ':7687') | list if __platform_outbox else [] }}"
api_neo4j_edition: "{{ __platform_neo4j_edition }}"
api_neo4j_username: "api{{ __platform_login }}"
api_neo4j_password: "{{ neo4j_api_password | default('') }}"
api_neo4j_max_lag: 100
api_trusted_proxies: "{{ groups['edge'] | default([]) | novacorrente.platform.addresses(hostvars) }}"
