---
__redis_ports:
  cache: 6379
  queue: 6380
  sentinel: 26379

# A preset has a login of its own while the vault has its password. Otherwise it has that of any application.
__redis_has_api: "{{ __platform_example_api and redis_api_password is defined }}"
__redis_has_pipeline: "{{ __platform_example_pipeline and redis_pipeline_password is defined }}"
# The probe uses the account of the example API where there is one.
__redis_users: >-
  {{ ['api' if __redis_has_api else 'platform-probe', 'backup'] + (['pipeline'] if __redis_has_pipeline else []) }}
__redis_acl:
  api:
    cache: >-
      ~cache:* resetchannels -@all +hello +auth +ping +client|setname +client|setinfo +get +set +incr +expire +multi +exec
    queue: >-
      ~rq:queues ~rq:queue:* ~rq:job:* ~pipeline:runs ~pipeline:run:* ~pipeline:alive resetchannels &pipeline-events -@all
      +hello +auth +ping +client|setname +client|setinfo +info +multi +exec +hset +hgetall +expire +lpush +ltrim +lrange +llen +rpush +sadd +wait
      +subscribe +unsubscribe
  pipeline:
    queue: >-
      ~rq:* ~pipeline:* resetchannels &pipeline-events &rq:pubsub:* -@all
      +hello +auth +ping +info +client|setname +client|setinfo +client|info +multi +exec +discard +watch +unwatch
      +publish +subscribe +unsubscribe +eval +evalsha +script|load +script|exists
      +get +set +del +exists +expire +persist +hset +hsetnx +hget +hmget +hgetall +hdel +hexists +hincrby +hincrbyfloat
      +lpush +rpush +lrem +lrange +llen +ltrim +lmove +blmove +sadd +srem +smembers
      +zadd +zrem +zrange +zrangebyscore +zremrangebyscore +zscore +xadd
  platform-probe:
    cache: ~cache:probe:* resetchannels -@all +hello +auth +ping +client|setname +client|setinfo +get +set
  backup:
    queue: >-
      ~platform:ledger resetchannels -@all +hello +auth +ping +client|setname +client|setinfo +info +sync +psync +replconf +rpush +ltrim +lrange +wait
# With the search module, FLUSHDB in any database drops the indexes of database 0.
__redis_search_rules: "{{ ['-flushdb'] if redis_modules | select('search', 'search[^/]*$') | list else [] }}"

__redis_has_applications: >-
  {{ query('novacorrente.platform.app_accounts', 'redis') | selectattr('state', 'eq', 'present') | list | length > 0 }}

# The options of the modules that the engine and the task files call.
__redis_release_options:
  state: staged
  tier: redis
  root: "{{ platform_root }}"
  owner: "{{ redis_uid }}"
  directories:
    - path: "{{ redis_root }}/data/cache"
    - path: "{{ redis_root }}/data/queue"
    - path: "{{ redis_root }}/data/sentinel"
  images: ["{{ redis_image }}"]
  reload:
    - service: cache
      command: [/bin/sh, /etc/platform/reload.sh, cache]
    - service: queue
      command: [/bin/sh, /etc/platform/reload.sh, queue]
    - service: sentinel
      command: [/bin/sh, /etc/platform/reload.sh, sentinel]

__redis_gate_options:
  masters:
    - name: cache
      members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.cache) }}"
      persistent: false
    - name: queue
      members: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.queue) }}"
  sentinels: "{{ groups['redis'] | novacorrente.platform.members(hostvars, __redis_ports.sentinel) }}"
  username: admin
  password: "{{ redis_admin_password }}"
  ca_file: "{{ platform_root }}/redis/live/tls/ca.crt"
  # A master is asked about twice: whether another could take over, and, once one has, whether it may go.
  hand_over: "{{ platform_gate_hand_over | default(false) }}"
