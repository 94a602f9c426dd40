---
argument_specs:
  main:
    short_description: Run a member of the API
    description:
      - A preset of C(platform_apps), which the group C(api) turns on.
      - The reference API reads gold tables from MinIO with DuckDB and caches answers in Redis. Put your own image in its place with O(api_image); it must
        have the Python modules C(app) and C(app.migrations), listen on port 8000, and answer C(/health) and C(/ready).
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      api_image:
        type: str
        default: '{{ platform_images.api }}'
        description: Image reference with digest.
      api_uid:
        type: int
        default: 10001
        description: User and group number that the container runs as.
      api_memory_mib:
        type: int
        default: 1024
        description: Memory limit in MiB.
      api_cpus:
        type: float
        default: 1.0
        description: Limit in CPUs.
      api_kubernetes:
        type: dict
        default: {}
        version_added: 0.5.0
        description:
          - The key C(kubernetes) of its entry. The API then runs in that cluster, and not on the group's hosts.
          - Pods get the variables of the group's first host by name. C(inventories/kubernetes.yml) is an example.
      api_log_level:
        type: str
        default: info
        choices:
          - debug
          - info
          - warning
          - error
        description: Log level.
      api_version:
        type: str
        default: '{{ api_image.split(''@sha256:'')[1][:12] if ''@sha256:'' in api_image else api_image.split('':'')[-1] }}'
        description: Version that C(/ready) and the header C(X-Platform-Version) name.
      api_cors_origins:
        type: list
        default:
          - https://{{ platform_domain }}
        elements: str
        description: Origins that browsers may call the API from, such as C(https://app.example.org).
      api_public_tables:
        type: list
        default: []
        elements: str
        description: Gold tables that are served without a login; V(*) for all.
      api_users:
        type: dict
        default: {}
        no_log: true
        description:
          - Users beside C(admin), whose password is O(api_admin_password). By name C(password_hash) and C(roles), a list of V(reader) and V(admin).
          - "C(PYTHONPATH=examples/pipeline/source/api python3 -m app.passwords) reads a password and prints its hash."
          - Removed rights end with the rollout, even if the user is logged in. A new user may have to log in again until all members are updated.
      api_token_ttl:
        type: int
        default: 3600
        description: Seconds that a login lasts.
      api_login_attempts_per_minute:
        type: int
        default: 10
        description: Logins that one address may try in a minute, 1 to 10000, on all members together. The edge has a limit of its own, C(edge_auth_rate).
      api_cache_ttl:
        type: int
        default: 300
        description: Seconds that an answer stays in the Redis cache.
      api_cache_mib:
        type: int
        default: 256
        description: MiB of gold data kept in the container's memory-backed directory; part of O(api_memory_mib). No table may be larger.
      api_query_memory_mib:
        type: int
        default: 256
        description: Memory limit of DuckDB in MiB; part of O(api_memory_mib).
      api_drain_seconds:
        type: int
        default: 0
        description: Seconds that the API goes on serving before it stops. The edge has drained it by then.
      api_shutdown_grace_seconds:
        type: int
        default: 20
        description: Seconds that requests in flight have to finish after draining.
      api_minio_endpoint:
        type: str
        default: ""
        description: An S3 endpoint with TLS as C(host:port), in place of the proxy.
      api_minio_access_key:
        type: str
        default: "api{{ __platform_login }}"
        description: Access key, if C(minio_api_secret_key) is set.
      api_bucket_bronze:
        type: str
        default: bronze
        description: Name of the bronze bucket.
      api_bucket_silver:
        type: str
        default: silver
        description: Name of the silver bucket.
      api_bucket_gold:
        type: str
        default: gold
        description: Name of the gold bucket, the only one the API reads.
      api_sentinels:
        type: list
        default: []
        elements: str
        description: Sentinels as C(host:port), in place of the proxy. They need C(redis_api_password).
      api_redis_username:
        type: str
        default: api
        description: Redis user, if C(redis_api_password) is set.
      api_mongodb_members:
        type: list
        elements: str
        description: Members of MongoDB as C(host:port). Without any the API has no documents and no relations.
      api_mongodb_replica_set:
        type: str
        default: mongodb_set_name of MongoDB's members
        description: Name of the replica set.
      api_mongodb_database:
        type: str
        default: mongodb_database of MongoDB's members
        description: Database of the documents and of the graph's outbox.
      api_mongodb_username:
        type: str
        default: "api{{ __platform_login }}"
        description: MongoDB user, if O(api_mongodb_password) is set.
      api_mongodb_password:
        type: str
        no_log: true
        default: "{{ mongodb_api_password | default('') }}"
        description: Password of that user.
      api_neo4j_members:
        type: list
        elements: str
        description: Members of Neo4j as C(host:port). By default all if the outbox is in use, and otherwise none. Without any the API has no relations.
      api_neo4j_edition:
        type: str
        default: "{{ __platform_neo4j_edition }}"
        choices: [community, enterprise]
        description: >-
          V(enterprise) is a cluster that routes by itself, members of V(community) are independent and kept equal by the outbox. By default it is
          neo4j_edition of Neo4j's members.
      api_neo4j_username:
        type: str
        default: "api{{ __platform_login }}"
        description: Neo4j user, if O(api_neo4j_password) is set.
      api_neo4j_password:
        type: str
        no_log: true
        default: "{{ neo4j_api_password | default('') }}"
        description: Password of that user.
      api_neo4j_max_lag:
        type: int
        default: 100
        description: Changes that a Community member may be behind the outbox and still be read.
      api_trusted_proxies:
        type: list
        elements: str
        description:
          - Addresses and networks whose C(X-Forwarded-For) is believed. By default the edge hosts.
          - The member's own proxy always is.
      api_secret_key:
        type: str
        required: true
        no_log: true
        description: Key that signs login tokens (HS256), at least 32 characters. Secret.
      api_admin_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(admin), at least 12 characters. Secret.
