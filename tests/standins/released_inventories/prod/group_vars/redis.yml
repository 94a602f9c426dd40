---
# Cache and job queue with Sentinel. What is commented out has the default that is shown; all variables: roles/redis/README.md.

# The cache forgets the least recently used when it is full, the queue refuses. A snapshot copies what changes meanwhile: leave the queue's
# limit well above its maxmemory.
redis_cache_maxmemory: 1gb
redis_cache_memory_limit: 1536m
# redis_queue_maxmemory: 256mb
# redis_queue_memory_limit: 640m
# redis_max_clients: 4096

# Milliseconds without an answer until a Sentinel takes a primary for down.
# redis_down_after_ms: 5000
