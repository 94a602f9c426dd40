---
# SPDX-License-Identifier: GPL-3.0-or-later
__api_entry:
  image: "{{ api_image }}"
  hosts: api
  kubernetes: "{{ api_kubernetes }}"
  user: "{{ api_uid }}:{{ api_uid }}"
  memory_mib: "{{ api_memory_mib }}"
  cpus: "{{ api_cpus }}"
  writable: [/data]
  scratch_mib: "{{ api_cache_mib | int + 16 }}"
  entrypoint: python3 -m
  command: app
  before_deploy: app.migrations expand
  after_deploy: app.migrations migrate
  before_rollback: app.migrations plan
  after_restore: [app.migrations, migrate]
  port: 8000
  host_port: 8001
  health: /ready
  metrics: /metrics
  routes:
    - /api/
    - {path: /api/v1/auth/, passwords: true}
    - /ws/
    - {path: /health, exact: true}
    # Otherwise the frontend's page would be sent in their place, and be taken for an answer.
    - {path: /ready, exact: true, hidden: true}
    - {path: /metrics, exact: true, hidden: true}
  security_headers: api
  assets: false
  # A WebSocket stays until the API stops, which tells it to reconnect.
  # A pod gets new connections until every node has learnt that it is stopping.
  drain_seconds: "{{ 10 if api_kubernetes else 3 }}"
  stop_seconds: "{{ api_drain_seconds | int + api_shutdown_grace_seconds | int + 10 }}"
  probe: [/health]
  probe_session: "{{ __api_session | combine(__api_session_writes if groups['mongodb'] | default([]) else {}) }}"
  uses: "{{ __api_uses | dict2items | selectattr('key', 'in', __api_services) | items2dict }}"
  env: >-
    {{ __api_env | combine(__api_mongodb if api_mongodb_members else {}, __api_neo4j if api_neo4j_members else {}) }}
  secrets:
    SECRET_KEY: "{{ api_secret_key }}"
    API_ADMIN_PASSWORD: "{{ api_admin_password }}"
    API_USERS: "{{ api_users | to_json }}"
    MINIO_SECRET_KEY: "{{ minio_api_secret_key | default('${s3.secret_key}') }}"
    REDIS_PASSWORD: &redis_password "{{ redis_api_password | default('${redis.password}') }}"
    REDIS_SENTINEL_PASSWORD: *redis_password
    MONGODB_PASSWORD: "{{ api_mongodb_password or '${mongodb.password}' if api_mongodb_members else '' }}"
    NEO4J_PASSWORD: "{{ api_neo4j_password or '${neo4j.password}' if api_neo4j_members else '' }}"
  # The drill of the backups has a fuller check of this API.
  copies: {drill: false}
  dashboard:
    title: API
    panels:
      - {title: Requests, query: "sum by (route) (rate(api_requests_total[5m]))", legend: "{route}", unit: reqps}
      - title: Server errors
        query: sum by (route) (rate(api_errors_total[5m]))
        legend: "{route}"
        unit: reqps
        empty: No request has failed.
      - title: 95th percentile of the duration
        query: histogram_quantile(0.95, sum by (le, member) (rate(api_request_duration_seconds_bucket[5m])))
        legend: "{member}"
        unit: s
      - {title: Dependencies that answer, query: "min by (dependency) (api_dependency_up)", legend: "{dependency}"}

__api_uses:
  redis: {instance: both, database: shared}
  s3: {buckets: ["{{ api_bucket_gold }}"], access: read}
  mongodb: {database: "{{ api_mongodb_database }}"}
  neo4j: {}
__api_services: >-
  {{ ['redis', 's3'] + (['mongodb'] if groups['mongodb'] | default([]) else [])
     + (['neo4j'] if 'applier' in __platform_applications else []) }}

__api_session:
  login: {path: /api/v1/auth/token, json: {username: admin, password: "{{ api_admin_password }}"}, token: access_token}
  # With one member of Redis, nobody sees runs while it restarts.
  reads: "{{ ['/api/v1/tables'] + (['/api/v1/runs?limit=1'] if groups['redis'] | default([]) | length > 1 else []) }}"
  websocket: /ws/runs
__api_session_writes:
  write: {path: "/api/v1/insights/{name}", json: {title: "Rollout probe {number}", tags: [probe]}}

__api_env:
  API_VERSION: "{{ api_version }}"
  LOG_LEVEL: "{{ api_log_level }}"
  TOKEN_TTL_SECONDS: "{{ api_token_ttl }}"
  LOGIN_ATTEMPTS_PER_MINUTE: "{{ api_login_attempts_per_minute }}"
  CACHE_TTL_SECONDS: "{{ api_cache_ttl }}"
  CORS_ORIGINS: "{{ api_cors_origins | join(',') }}"
  PUBLIC_TABLES: "{{ api_public_tables | join(',') }}"
  # Requests come from the proxy beside it.
  FORWARDED_ALLOW_IPS: >-
    {{ (api_trusted_proxies + ['127.0.0.1' if api_kubernetes else platform_container_networks]) | unique | join(',') }}
  DRAIN_SECONDS: "{{ api_drain_seconds }}"
  SHUTDOWN_GRACE_SECONDS: "{{ api_shutdown_grace_seconds }}"
  DUCKDB_MEMORY_LIMIT: "{{ api_query_memory_mib }}MiB"
  DUCKDB_CACHE_BYTES: "{{ api_cache_mib | int * 1048576 }}"
  PIPELINE_JOB_TIMEOUT: "{{ platform_job_timeout }}"
  PIPELINE_RETRIES: "{{ platform_job_retries }}"
  MINIO_ENDPOINT: "{{ api_minio_endpoint or '${s3.endpoint}' }}"
  MINIO_CA_FILE: "{{ '${platform.ca_file}' if api_minio_endpoint else '' }}"
  MINIO_ACCESS_KEY: "{{ api_minio_access_key if minio_api_secret_key is defined else '${s3.access_key}' }}"
  MINIO_BUCKET_BRONZE: "{{ api_bucket_bronze }}"
  MINIO_BUCKET_SILVER: "{{ api_bucket_silver }}"
  MINIO_BUCKET_GOLD: "{{ api_bucket_gold }}"
  REDIS_HOST: ${redis.host}
  REDIS_PORT: ${redis.cache_port}
  REDIS_QUEUE_PORT: ${redis.port}
  REDIS_USERNAME: &redis_user "{{ api_redis_username if redis_api_password is defined else '${redis.username}' }}"
  REDIS_SENTINELS: "{{ api_sentinels | join(',') }}"
  REDIS_SENTINEL_USERNAME: *redis_user
  REDIS_TLS: "{{ api_sentinels | length > 0 }}"
  REDIS_CA_FILE: ${platform.ca_file}
__api_mongodb:
  MONGODB_URI: "mongodb://{{ api_mongodb_members | join(',') }}/?replicaSet={{ api_mongodb_replica_set }}"
  MONGODB_USERNAME: "{{ api_mongodb_username if api_mongodb_password else '${mongodb.username}' }}"
  MONGODB_CA_FILE: ${platform.ca_file}
  MONGODB_DATABASE: "{{ api_mongodb_database }}"
# Not through the proxy, because the API passes over a member that is behind the outbox.
__api_neo4j:
  NEO4J_EDITION: "{{ api_neo4j_edition }}"
  NEO4J_URIS: >-
    {{ ['neo4j+s://' if api_neo4j_edition == 'enterprise' else 'bolt+s://'] | product(api_neo4j_members)
       | map('join') | join(',') }}
  NEO4J_USERNAME: "{{ api_neo4j_username if api_neo4j_password else '${neo4j.username}' }}"
  NEO4J_CA_FILE: ${platform.ca_file}
  NEO4J_MAX_LAG: "{{ api_neo4j_max_lag }}"
