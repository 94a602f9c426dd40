---
argument_specs:
  main:
    short_description: Run a member of Redis
    description:
      - Cache and job queue as two Redis servers of their own on each member, and a Sentinel that watches both.
      - Everything is TLS, each user has an ACL, the default user is off.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      redis_image:
        type: str
        default: "{{ platform_images.redis }}"
        description: Image reference with digest.
      redis_uid:
        type: int
        default: 10020
        description: User and group number that the containers run as.
      redis_root:
        type: path
        default: "{{ platform_root }}/redis"
        description: Directory of the tier on the host. Data is stored under C(data/).
      redis_members:
        type: list
        elements: str
        default: "{{ groups['redis'] | novacorrente.platform.addresses(hostvars) }}"
        description: Addresses of all members. The first one is the master of a cluster that is started for the first time.
      redis_cache_maxmemory:
        type: str
        default: 256mb
        description: Memory for the cache's data, with a unit that Redis knows. Least recently used keys go first. The default is less on a small host.
      redis_cache_memory_limit:
        type: str
        default: 384m
        description: Memory limit of the cache's container, above O(redis_cache_maxmemory). The default is less on a small host.
      redis_queue_maxmemory:
        type: str
        default: 256mb
        description: Memory for the queue's data, with a unit that Redis knows. When it is full, writes are refused. The default is less on a small host.
      redis_queue_memory_limit:
        type: str
        default: 640m
        description: >-
          Memory limit of the queue's container. Rewriting the log forks, which takes up to the data's size again.
          The default is less on a small host.
      redis_sentinel_memory_limit:
        type: str
        default: 96m
        description: Memory limit of the Sentinel's container. The default is less on a small host.
      redis_cpu_limit:
        type: float
        default: 1.0
        description: CPUs that each of the three containers may use.
      redis_queue_min_replicas:
        type: int
        description:
          - Replicas that must follow the queue's master for it to take writes. One that was cut off takes them for about 10 seconds more, and they are lost.
          - Unless it is 0, the API accepts a run only once a replica has it.
      redis_backlog_size:
        type: str
        default: 16mb
        description: What a master keeps for replicas that come back after a short absence, with a unit that Redis knows.
      redis_max_clients:
        type: int
        default: 4096
        description: Connections that each server accepts.
      redis_modules:
        type: list
        elements: path
        default: []
        description: >-
          Modules that the cache and the queue load, by their paths in the image, such as V(/usr/local/lib/redis/modules/rejson.so). Drills and restores
          load them too. Keep a module listed for as long as data or backups use its types.
      redis_sentinel_quorum:
        type: int
        description: Sentinels that must find a master down before one of them starts a failover.
      redis_down_after_ms:
        type: int
        default: 5000
        description: Milliseconds without an answer after which a Sentinel finds a server down.
      redis_failover_timeout_ms:
        type: int
        default: 10000
        description:
          - Milliseconds after which a failover that has not finished is aborted. It is tried again after twice that time.
          - Two Sentinels that are left may vote for themselves at the same moment, so this also bounds how long the platform is then without a master.
      redis_start_patience:
        type: int
        default: 60
        description:
          - Seconds that a starting member waits for a majority of the Sentinels before it starts as the replica it was.
          - A member that was a master, or that is new, waits for the majority for as long as it takes.
          - A cache whose data are gone starts empty once no other server has listened for as long.
      redis_acl:
        type: dict
        description:
          - Users of applications. Each has the ACL rules that it gets on the servers V(cache) and V(queue); on a server that is not named it does not exist.
          - Each may ask the Sentinels for the masters.
          - By default C(backup), C(api) and C(pipeline) with the example application, and C(platform-probe) without its API (C(vars/main.yml)).
      redis_acl_passwords:
        type: dict
        no_log: true
        description: Password of each user of O(redis_acl). One whose password is empty does not exist, as C(backup) without a group C(backup).
      redis_separate_databases:
        type: bool
        default: true
        description: >-
          Each application that names no `database` in `uses` gets one of its own. Otherwise it is in database 0, with all others.
          Before you turn it on, give `database: shared` to each application that has keys to keep.
      redis_second_passwords:
        type: dict
        default: {}
        no_log: true
        description:
          - A second password that a user may log in with, by the user's name, so that a password can be changed while members still use the other one.
          - Names are C(admin), C(sentinel), C(replication) and those of O(redis_acl). Empty except while a password is changed, see C(inventories/README.md).
      redis_admin_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(admin), who may do everything.
      redis_api_password:
        type: str
        no_log: true
        description:
          - Password of the user C(api).
          - Optional. If it is set, the preset of that name logs in with it.
      redis_pipeline_password:
        type: str
        no_log: true
        description:
          - Password of the user C(pipeline).
          - Optional. If it is set, the pipeline's presets log in with it.
      redis_sentinel_password:
        type: str
        required: true
        no_log: true
        description: Password of the Sentinels, at the servers and among themselves.
      redis_replication_password:
        type: str
        required: true
        no_log: true
        description: Password of replicas at their master.
