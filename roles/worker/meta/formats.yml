---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
worker_image: word
worker_memory_mib: [6, 16777216]
worker_sentinels: endpoints
worker_minio_endpoint: endpoint
worker_max_source_mib: [1, 1073741824]
worker_query_memory_mib: [1, 1073741824]
