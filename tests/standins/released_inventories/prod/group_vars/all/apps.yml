---
# SPDX-License-Identifier: GPL-3.0-or-later
# The pipeline example (examples/pipeline/README.md). Delete this file if the hosts run it on the deprecated roles.
platform_apps:
  api:
    image: "{{ platform_images.api }}"
    hosts: api
    entrypoint: python3 -m
    command: app
    before_deploy: app.migrations expand
    port: 8000
    host_port: 8001
    health: /ready
    metrics: /metrics
    routes: [/api/, /ws/, /health]
    probe: [/api/v1/tables]
    assets: false
    # The drill has a fuller check of this API.
    copies: {drill: false}
    memory_mib: "{{ api_memory_mib | default(768) }}"
    writable: [/data]
    uses:
      redis: {database: shared}
      s3: {buckets: [gold], access: read}
      mongodb: {database: platform}
      neo4j: {}
    env:
      <<:
        - &redis
          REDIS_HOST: ${redis.host}
          REDIS_USERNAME: ${redis.username}
          REDIS_PASSWORD: ${redis.password}
        - &s3
          MINIO_ENDPOINT: ${s3.endpoint}
          MINIO_ACCESS_KEY: ${s3.access_key}
          MINIO_SECRET_KEY: ${s3.secret_key}
        - &insights
          MONGODB_URL: ${mongodb.url}
          NEO4J_URL: ${neo4j.url}
          NEO4J_USERNAME: ${neo4j.username}
          NEO4J_PASSWORD: ${neo4j.password}
      API_VERSION: "{{ api_version | default(platform_images.api[-12:]) }}"
      PUBLIC_TABLES: "{{ api_public_tables | default([]) | join(',') }}"
      TOKEN_TTL_SECONDS: "{{ api_token_ttl | default(3600) }}"
      # Off, because cached results would take the memory of the queue.
      CACHE_TTL_SECONDS: "{{ api_cache_ttl | default(0) }}"
      DUCKDB_CACHE_BYTES: "268435456"
      CORS_ORIGINS: https://${platform.domain}
      # Only the member's proxy reaches the container, and the edge has drained it before it stops.
      FORWARDED_ALLOW_IPS: "*"
      DRAIN_SECONDS: "0"
    secrets:
      SECRET_KEY: "{{ api_secret_key }}"
      API_ADMIN_PASSWORD: "{{ api_admin_password }}"

  # Copies insights and their links from MongoDB to Neo4j.
  graph:
    image: "{{ platform_images.api }}"
    hosts: neo4j
    entrypoint: python3 -m
    command: app.applier
    # After the API, so that the data is migrated once all its members run the new image.
    order: 1
    before_deploy: app.migrations migrate
    memory_mib: 256
    uses:
      mongodb: {database: platform}
      neo4j: {}
    env: *insights

  worker:
    image: "{{ platform_images.pipeline }}"
    hosts: worker
    command: worker
    before_deploy: check
    health_command: python3 -m pipeline health
    # As long as a job may take.
    stop_seconds: 1800
    memory_mib: "{{ worker_memory_mib | default(768) }}"
    uses:
      redis: {database: shared}
      s3: {buckets: [bronze, silver, gold]}
    env:
      <<: [*redis, *s3]
      DUCKDB_MEMORY_LIMIT: 256MiB
    # Add the tables' source files here.
    files:
      /etc/pipeline/sources.yml: "{{ {'tables': worker_tables | default([])} | to_json }}"

  scheduler:
    image: "{{ scheduler_image | default(platform_images.pipeline) }}"
    hosts: scheduler
    command: scheduler
    health_command: python3 -m pipeline health
    memory_mib: "{{ scheduler_memory_mib | default(256) }}"
    uses:
      redis: {database: shared}
    env:
      <<: *redis
      PIPELINE_SCHEDULE: "{{ scheduler_cron | default('0 2 * * *') }}"
      PIPELINE_TIMEZONE: "{{ platform_time_zone }}"

edge_limits:
  - {application: api, path: /api/v1/auth/, rate: 10, per: minute, burst: 5}

# A restore drill starts the API on the restored data.
backup_example_image: "{{ platform_images.api }}"

# `uses` would create the buckets without locks. The last two are the platform's.
minio_buckets:
  - {name: bronze, noncurrent_days: 30, locked_days: 1}
  - {name: silver, noncurrent_days: 30}
  - {name: gold, noncurrent_days: 90, locked_days: 30}
  - {name: probe, versioning: false, expire_days: 1}
  - {name: ledger, versioning: false, expire_days: 7}
