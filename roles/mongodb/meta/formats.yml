---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
mongodb_image: word
mongodb_root: path
mongodb_memory_limit: compose_size
mongodb_slow_ms: [-1, 2147483647]
mongodb_slow_sample_rate: [0, 1]
mongodb_parameters.<key>: name
mongodb_set_name: name
mongodb_database: name
mongodb_priority: [0, 1000]
