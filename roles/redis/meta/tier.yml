---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: Redis
order: 20
calls: [gate, drain]
members: {minimum: 3, noun: NODES, why: Sentinels need a majority after the loss of one to elect a new primary}
images: [redis]
versions: {oldest: "7.0", newest: "8"}
memory: [redis_cache_memory_limit, redis_queue_memory_limit, redis_sentinel_memory_limit]
sizes:
  redis_cache_maxmemory: {full: 256mb, medium: 128mb, small: 24mb, tiny: 12mb}
  redis_cache_memory_limit: {full: 384m, medium: 192m, small: 48m, tiny: 32m}
  redis_queue_maxmemory: {full: 256mb, medium: 128mb, small: 32mb, tiny: 24mb}
  redis_queue_memory_limit: {full: 640m, medium: 320m, small: 80m, tiny: 64m}
  redis_sentinel_memory_limit: {full: 96m, medium: 32m, small: 24m}
packages: [python3-redis]
sysctl:
  # A snapshot forks: without overcommit it fails where half the memory is in use.
  vm.overcommit_memory: 1
  vm.max_map_count: 262144
ports:
  # The probe on the controller finds the cache's master by Sentinel.
  - {port: 6379, purpose: cache, from: [self, clients, ops, containers, prometheus, operations],
     tls: true, monitored: true, people: true}
  - {port: 6380, purpose: queue, from: [self, clients, ops, containers, prometheus, backup],
     tls: true, monitored: true, people: true}
  - {port: 26379, purpose: Sentinel, from: [self, clients, ops, containers, operations, backup],
     tls: true, people: true}
certificate: {usages: [serverAuth, clientAuth]}
validation:
  rule: redis
  variables:
    - {name: redis_api_password, with: [api]}
    - {name: redis_pipeline_password, with: [worker, scheduler]}
probe:
  kinds: [{name: redis, budget: {gap: 5}}]
offers:
  name: redis
  client: shell
  options:
    instance:
      default: queue
      pattern: queue|cache|both
      accepted: queue, which keeps its data, cache, which evicts keys, or both
    database: {default: "", pattern: "|[0-9]{1,3}|[a-z][a-z0-9_-]{0,47}", accepted: "a name of small letters, digits, _ and -, a number below 1000, or shared"}
    key_prefix: {default: "", pattern: "[A-Za-z0-9_.:-]*", accepted: "letters, digits and _.:-"}
    channels: {default: "", pattern: "|shared|none", accepted: "shared, or none for an application without pub/sub"}
  variables: {separate: redis_separate_databases}
  numbered: {option: database, within: instance, spans: {both: [queue, cache]}}
  choices:
    # COPY can write to another database.
    own_commands: {by: apart, cases: {"True": " -copy +flushdb", "False": ""}}
    no_channels: {by: channels, cases: {"": "", shared: "", none: " resetchannels"}}
    port: {by: instance, cases: {queue: 6380, cache: 6379, both: 6380}}
    master: {by: instance, cases: {queue: queue, cache: cache, both: queue}}
    cache_port: {by: instance, cases: {queue: 6379, cache: 6379, both: 6378}}
  values:
    url: redis://{username}:{password}@redis:6379/{number}
    host: redis
    port: "6379"
    # With one instance, these lead to that one.
    cache_url: redis://{username}:{password}@redis:{cache_port}/{number}
    cache_port: "{cache_port}"
    database: "{number}"
    username: "{username}"
    password: "{password}"
  data:
    noun: database
    name: "{number}"
    keep: "{{instance: queue, database: {database}}}"
    unless: {instance: cache}
    rights: {former_instances: ["{instance}"], former_rules: ["+select|{number}"]}
  keeps_accounts: true
  copy:
    values: {cache_url: "redis://{username}:{password}@redis:6379/{number}", cache_port: "6379"}
  account:
    name: "{username}"
    password: "{password}"
    instance: "{instance}"
    rules: >-
      ~{key_prefix}* resetchannels &{key_prefix}* -@all +@all -@admin -@dangerous +info +role +keys +sort +sort_ro
      -move -select +select|{number}{own_commands}{no_channels}
    state: "{state}"
  # A user can have a second password: redis_second_passwords.
  two_logins: false
  scaler:
    type: redis-sentinel
    port: 26379
    passwords: [password, sentinelPassword]
    metadata:
      addresses: "{members}"
      sentinelMaster: "{master}"
      sentinelUsername: "{username}"
      username: "{username}"
      databaseIndex: "{number}"
      listName: "{queue}"
      listLength: "{per_replica}"
      enableTLS: "true"
  boot_check: redis
  proxy:
    listen: 6379
    single: true
    second: {name: cache, when: {instance: both}, port: 6379, listen: 6378}
    # A new connection is in database 0, and a driver that is given only a host would stay there.
    greeting: ["AUTH {username} {password}", "SELECT {number}"]
    check:
      - option tcp-check
      - tcp-check send "AUTH {username} {password}\r\nPUBSUB NUMSUB platform:hand-over\r\nINFO replication\r\nQUIT\r\n"
      # A master that is about to hand over would hold back commands and then drop them (module redis_failover).
      - tcp-check expect string "hand-over\r\n:0\r\n"
      - tcp-check expect string role:master
      # A new master refuses writes until it has a replica. The first line waits for the end of the answer.
      - tcp-check expect string repl_backlog_histlen
      - tcp-check expect ! string min_slaves_good_slaves:0
collector: {driver: redis, ports: {cache: 6379, queue: 6380}}
extras:
  - when: platform_service_metrics
    alerts:
      - alert: RedisReplicaDisconnected
        expr: redis_master_link_up == 0
        for: 3m
        labels: {severity: warning}
        annotations: {summary: "The {{ $labels.server }} on {{ $labels.member }} has no link to its master."}
      # The cache evicts keys, and may be full.
      - alert: RedisFull
        expr: redis_memory_used_bytes{server="queue"} / (redis_memory_max_bytes > 0) > 0.9
        for: 2m
        labels: {severity: critical}
        annotations: {summary: "The queue on {{ $labels.member }} uses {{ $value | humanizePercentage }} of its memory, and refuses writes when it is full."}
gate:
  start_time: true
  findings:
    - {code: REDIS_NO_MASTER, follows: self}
    - {code: REDIS_SENTINEL_QUORUM, follows: self}
backup:
  driver: redis
  schedule: "*:0/5"
  warning_minutes: 20
  critical_minutes: 40
  parts: patterns
  login: [{key: username, default: admin}, {key: password, variable: redis_admin_password}]
