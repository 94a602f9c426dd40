---
# Each variable is documented in meta/argument_specs.yml.
worker_image: "{{ platform_images.pipeline }}"
worker_uid: 10002
worker_memory_mib: 1024
worker_cpus: 1.0
worker_kubernetes: {}
worker_log_level: info
worker_tables: []
worker_source_files: []
worker_scratch_mib: 512
worker_max_source_mib: "{{ worker_scratch_mib | int // 3 }}"
worker_query_memory_mib: 384
worker_stop_grace_seconds: "{{ platform_job_timeout }}"
worker_minio_endpoint: ""
worker_minio_access_key: "pipeline{{ __platform_login }}"
worker_bucket_bronze: bronze
worker_bucket_silver: silver
worker_bucket_gold: gold
worker_sentinels: []
worker_redis_username: pipeline
