---
# Each variable is documented in meta/argument_specs.yml.
redis_image: "{{ platform_images.redis }}"
redis_uid: 10020
redis_root: "{{ platform_root }}/redis"
redis_members: "{{ groups['redis'] | novacorrente.platform.addresses(hostvars) }}"

redis_cache_maxmemory: "{{ __platform_catalog.redis.limits.redis_cache_maxmemory | default('256mb') }}"
redis_cache_memory_limit: "{{ __platform_catalog.redis.limits.redis_cache_memory_limit | default('384m') }}"
redis_queue_maxmemory: "{{ __platform_catalog.redis.limits.redis_queue_maxmemory | default('256mb') }}"
redis_queue_memory_limit: "{{ __platform_catalog.redis.limits.redis_queue_memory_limit | default('640m') }}"
redis_sentinel_memory_limit: "{{ __platform_catalog.redis.limits.redis_sentinel_memory_limit | default('96m') }}"
redis_cpu_limit: 1.0
redis_queue_min_replicas: "{{ 1 if redis_members | length > 1 else 0 }}"
redis_backlog_size: 16mb
redis_max_clients: 4096

redis_modules: []
redis_sentinel_quorum: "{{ redis_members | length // 2 + 1 }}"
redis_down_after_ms: 5000
redis_failover_timeout_ms: 10000
redis_start_patience: 60

redis_acl: "{{ __redis_acl | dict2items | selectattr('key', 'in', __redis_users) | items2dict }}"
redis_acl_passwords:
  api: "{{ redis_api_password if __redis_has_api else '' }}"
  pipeline: "{{ redis_pipeline_password if __redis_has_pipeline else '' }}"
  platform-probe: "{{ (redis_admin_password ~ ':probe') | hash('sha256') }}"
  backup: "{{ backup_redis_password if groups['backup'] | default([]) else '' }}"
redis_second_passwords: {}
redis_separate_databases: true
