---
# Each variable is documented in meta/argument_specs.yml.
scheduler_image: "{{ platform_images.pipeline }}"
scheduler_uid: 10003
scheduler_memory_mib: 256
scheduler_cpus: 0.5
scheduler_log_level: info
scheduler_cron: 0 2 * * *
scheduler_time_zone: "{{ platform_time_zone }}"
scheduler_misfire_seconds: 21600
scheduler_sentinels: []
scheduler_redis_username: pipeline
