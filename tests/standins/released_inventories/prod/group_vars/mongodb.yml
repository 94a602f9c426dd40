---
# Documents. What is commented out has the default that is shown; all variables: roles/mongodb/README.md.

# Series of the server in platform_images.mongodb.
mongodb_version: "8.0"

# Half of what is left of the limit after 1 GiB becomes the cache.
mongodb_memory_limit: 4096m
# mongodb_cpu_limit: 2.0
# mongodb_max_connections: 2048

# The oplog is how long a member may be away without copying all data again. A run enlarges it, and never shrinks it.
mongodb_oplog_mb: 10240
# mongodb_oplog_min_hours: 0

# mongodb_slow_ms: 100
# mongodb_stop_grace_seconds: 120

# For single hosts (host_vars): who is preferred as primary, and members that are hidden or behind on purpose.
# mongodb_priority: 1
# mongodb_votes: 1
# mongodb_hidden: false
# mongodb_delay: 0
