---
# Facts of the lab. Addresses (generated.yml), images (images.yml) and secrets (vault.yml) are generated beside this file.
ansible_become: true

platform_name: novacorrente-lab
platform_domain: platform.lab.test
platform_vip: 198.18.0.100
platform_zones: [a, b, c]
platform_operations_networks: [198.18.0.1/32]

# Measurements send more than edge_request_rate requests a second.
edge_unlimited_networks: [198.18.0.1/32]

# Seconds that the first new member of the API or the workers is watched.
platform_canary_seconds: 20
# A member proves itself for a moment only: what is seen here is whether all works, not for how long.
rollout_gate_healthy_time: 3
rollout_gate_interval: 0.5
# Gates and canaries take exactly these times.
platform_canary_requests: 0
# There is little data to recover.
rollout_start_deadline: 180

# For an RPO below 15 minutes, which is the default's interval.
backup_schedules: {minio: "*:0/5"}

# The lab's hosts are containers, which may not raise the limit that they were given.
mongodb_open_files: 16384
neo4j_open_files: 16384
# Nine hosts share this machine's processors: compiling everything for speed would take longer than it saves.
neo4j_jvm_options: ["-XX:TieredStopAtLevel=1"]
# Where every query waits for a processor, each would be logged as slow. Nobody reads the diagnostic data.
mongodb_slow_sample_rate: 0.02
mongodb_parameters: {diagnosticDataCollectionEnabled: false}
# The probe has to leave some time to the rollout. Where an answer waits for a processor, that is no outage.
probe_rates: {api: 3, api_read: 3, api_write: 3, websocket: 1, s3: 1, mongodb: 2, redis: 1, neo4j: 1}
probe_budget:
  api_read: {gap: 5}
  api_write: {gap: 5}
  # These two clients give up after one or two seconds.
  neo4j: {gap: 20, unrelated: 20}
  redis: {unrelated: 20}

redis_separate_databases: true
