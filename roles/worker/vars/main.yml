---
# SPDX-License-Identifier: GPL-3.0-or-later
__worker_entry:
  image: "{{ worker_image }}"
  hosts: worker
  kubernetes: "{{ worker_kubernetes }}"
  user: "{{ worker_uid }}:{{ worker_uid }}"
  memory_mib: "{{ worker_memory_mib }}"
  cpus: "{{ worker_cpus }}"
  scratch_mib: "{{ worker_scratch_mib }}"
  entrypoint: []
  command: python3 -m pipeline worker
  before_deploy: python3 -m pipeline check
  # The next job may come in hours, so a new release loads a table of its own. All its layers are in bronze.
  smoke_test:
    - sh
    - -c
    - >-
      REDIS_HOST= REDIS_SENTINELS= MINIO_BUCKET_SILVER=$MINIO_BUCKET_BRONZE MINIO_BUCKET_GOLD=$MINIO_BUCKET_BRONZE
      PIPELINE_CONFIG=/etc/pipeline/smoke-test.yml exec timeout 120 python3 -m pipeline run
  health_command: python3 -m pipeline health
  stop_seconds: "{{ worker_stop_grace_seconds }}"
  drain_first: true
  metrics_port: 9102
  uses:
    redis: {database: shared}
    s3: {buckets: ["{{ worker_bucket_bronze }}", "{{ worker_bucket_silver }}", "{{ worker_bucket_gold }}"]}
  files: "{{ __worker_tables | combine(__worker_sources) }}"
  env: "{{ __worker_env | combine(__platform_pipeline_env) }}"
  secrets:
    MINIO_SECRET_KEY: "{{ minio_pipeline_secret_key | default('${s3.secret_key}') }}"
    REDIS_PASSWORD: &redis_password "{{ redis_pipeline_password | default('${redis.password}') }}"
    REDIS_SENTINEL_PASSWORD: *redis_password
    ALERT_SMTP_PASSWORD: "{{ platform_alert_smtp_password }}"
    ALERT_WEBHOOK_URL: "{{ platform_alert_webhook_url }}"
  copies: {drill: false}
  alerts:
    - alert: PipelineFailed
      expr: sum(increase(pipeline_runs_total{status="failed"}[15m])) > 0
      labels: {severity: critical}
      annotations: {summary: "A run of the pipeline has failed. The dashboard's list of runs has the cause."}
    # The API knows from Redis when a worker was last there. What it knew before Redis went away says nothing.
    - alert: TierDown
      expr: >-
        min(api_pipeline_silent_seconds{part="worker"} and on (instance) api_dependency_up{dependency="redis"} == 1)
        > 120
      for: 3m
      labels: {severity: critical}
      annotations: {summary: "No worker has been heard of for 5 minutes."}
  dashboard:
    title: Pipeline
    panels:
      - {title: Runs in an hour, query: "sum by (status) (increase(pipeline_runs_total[1h]))", legend: "{status}"}
      - {title: Failed steps in an hour, query: "sum by (step) (increase(pipeline_errors_total[1h]))", legend: "{step}"}
      - title: Mean duration of a step
        query: >-
          sum by (step) (increase(pipeline_step_duration_seconds_sum[1d]))
          / (sum by (step) (increase(pipeline_step_duration_seconds_count[1d])) > 0)
        legend: "{step}"
        unit: s
        empty: There was no run for a day.
      - {title: Busy workers, query: sum(pipeline_worker_busy)}

__worker_tables:
  /etc/pipeline/sources.yml: "{{ {'version': 1, 'tables': worker_tables} | to_nice_yaml(indent=2, sort_keys=false) }}"
  /etc/pipeline/smoke-test.yml: |
    tables:
      - name: platform_trial
        source: {uri: "file:///etc/hostname", format: csv, options: {header: false}}
        gold: [{name: platform_trial_gold}]
__worker_sources: >-
  {{ dict(worker_source_files | map(attribute='path') | map('regex_replace', '^', '/')
          | zip(worker_source_files | map(attribute='src') | map('community.general.dict_kv', 'src'))) }}

__worker_env:
  LOG_LEVEL: "{{ worker_log_level }}"
  PIPELINE_MAX_SOURCE_BYTES: "{{ worker_max_source_mib | int * 1048576 }}"
  DUCKDB_MEMORY_LIMIT: "{{ worker_query_memory_mib }}MiB"
  MINIO_ENDPOINT: "{{ worker_minio_endpoint or '${s3.endpoint}' }}"
  MINIO_CA_FILE: "{{ '${platform.ca_file}' if worker_minio_endpoint else '' }}"
  MINIO_ACCESS_KEY: "{{ worker_minio_access_key if minio_pipeline_secret_key is defined else '${s3.access_key}' }}"
  MINIO_BUCKET_BRONZE: "{{ worker_bucket_bronze }}"
  MINIO_BUCKET_SILVER: "{{ worker_bucket_silver }}"
  MINIO_BUCKET_GOLD: "{{ worker_bucket_gold }}"
  REDIS_USERNAME: &user "{{ worker_redis_username if redis_pipeline_password is defined else '${redis.username}' }}"
  REDIS_SENTINELS: "{{ worker_sentinels | join(',') }}"
  REDIS_SENTINEL_USERNAME: *user
  REDIS_TLS: "{{ worker_sentinels | length > 0 }}"
