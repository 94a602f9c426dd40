---
# SPDX-License-Identifier: GPL-3.0-or-later
__scheduler_entry:
  image: "{{ scheduler_image }}"
  hosts: scheduler
  user: "{{ scheduler_uid }}:{{ scheduler_uid }}"
  memory_mib: "{{ scheduler_memory_mib }}"
  cpus: "{{ scheduler_cpus }}"
  command: scheduler
  health_command: python3 -m pipeline health
  stop_seconds: 15
  uses:
    redis: {database: shared}
  env: "{{ __scheduler_env | combine(__platform_pipeline_env) }}"
  secrets:
    REDIS_PASSWORD: &redis_password "{{ redis_pipeline_password | default('${redis.password}') }}"
    REDIS_SENTINEL_PASSWORD: *redis_password
    ALERT_SMTP_PASSWORD: "{{ platform_alert_smtp_password }}"
    ALERT_WEBHOOK_URL: "{{ platform_alert_webhook_url }}"
  copies: {drill: false}
  alerts:
    # The API knows from Redis when a scheduler was last there. What it knew before Redis went away says nothing.
    - alert: TierDown
      expr: >-
        min(api_pipeline_silent_seconds{part="scheduler"} and on (instance) api_dependency_up{dependency="redis"} == 1)
        > 120
      for: 3m
      labels: {severity: critical}
      annotations: {summary: "No scheduler has been heard of for 5 minutes."}

__scheduler_env:
  LOG_LEVEL: "{{ scheduler_log_level }}"
  PIPELINE_SCHEDULE: "{{ scheduler_cron }}"
  PIPELINE_TIMEZONE: "{{ scheduler_time_zone }}"
  PIPELINE_MISFIRE_SECONDS: "{{ scheduler_misfire_seconds }}"
  REDIS_USERNAME: &user "{{ scheduler_redis_username if redis_pipeline_password is defined else '${redis.username}' }}"
  REDIS_SENTINELS: "{{ scheduler_sentinels | join(',') }}"
  REDIS_SENTINEL_USERNAME: *user
  REDIS_TLS: "{{ scheduler_sentinels | length > 0 }}"
