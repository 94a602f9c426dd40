---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
redis_image: word
redis_root: path
redis_members: name
redis_cache_maxmemory: redis_size
redis_cache_memory_limit: compose_size
redis_queue_maxmemory: redis_size
redis_queue_memory_limit: compose_size
redis_sentinel_memory_limit: compose_size
redis_backlog_size: redis_size
redis_max_clients: [1, 10000000]
redis_modules: path
redis_sentinel_quorum: [1, 1000]
redis_acl: line
redis_acl.<key>: name
