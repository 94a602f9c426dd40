---
argument_specs:
  main:
    short_description: Run a member of PostgreSQL
    description:
      - PostgreSQL under Patroni, with etcd, two connection poolers, a router that finds the primary, and an exporter.
      - All connections between hosts use TLS, and all users log in with SCRAM.
    author:
      - Nova Corrente platform team
    version_added: 0.3.0
    options:
      postgresql_image:
        type: str
        default: "{{ platform_images.postgresql }}"
        description: Image reference with digest. The image is built from C(images/postgresql); the official one has no Patroni.
      postgresql_memory_limit:
        type: str
        default: 1g
        description: Memory limit of the server's container, at least 256m. Buffers and work memory follow from it. The default is less on a small host.
      postgresql_etcd_memory_limit:
        type: str
        default: 256m
        description: Memory limit of etcd. The default is less on a small host.
      postgresql_transaction_pooler_memory_limit:
        type: str
        default: 96m
        description: Memory limit of the pooler for transactions. The default is less on a small host.
      postgresql_session_pooler_memory_limit:
        type: str
        default: 96m
        description: Memory limit of the pooler for sessions. The default is less on a small host.
      postgresql_router_memory_limit:
        type: str
        default: 192m
        description: Memory limit of the router. The default is less on a small host.
      postgresql_exporter_memory_limit:
        type: str
        default: 64m
        description: Memory limit of the exporter. The default is less on a small host.
      postgresql_cpu_limit:
        type: float
        default: 2.0
        description: Processor cores that the server may use. The number of parallel workers follows from it.
      postgresql_max_connections:
        type: int
        default: 200
        description: Most connections to the server. With session pooling each connection of an application takes one.
      postgresql_pool_size:
        type: int
        default: 20
        description: Server connections that each member keeps for one application with transaction pooling.
      postgresql_parameters:
        type: dict
        default: {}
        description: >-
          Parameters of PostgreSQL, which replace the derived ones, such as C({work_mem: 16MB}). A change restarts the members one at a time. Those that
          failover and backups rely on are refused.
      postgresql_extensions:
        type: list
        elements: dict
        default: []
        description: >-
          Extensions to add to the image, beside those that the platform knows by name. See
          C(docs/guides/postgresql-extensions.md).
        options:
          name:
            type: str
            required: true
            description: Name of the extension, as in C(CREATE EXTENSION).
          packages:
            type: list
            elements: str
            required: true
            description: Its packages in Debian 13. An empty list takes them out of the image.
          preload:
            type: list
            elements: str
            default: []
            description: Libraries to append to C(shared_preload_libraries).
      postgresql_accounts:
        type: list
        elements: dict
        default: []
        description: Users with a database, beside those of C(platform_apps). Deleting an entry removes its user.
        options:
          name:
            type: str
            required: true
            description: Name of the user.
          password:
            type: str
            no_log: true
            description: Its password.
          database:
            type: str
            description: Its database, which is created. Users that name the same one share everything in it.
          extensions:
            type: list
            elements: str
            default: []
            description: Extensions to create in the database.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the user and keeps the database.
      postgresql_wal_keep_limit:
        type: str
        default: 4g
        description: >-
          Most write-ahead log that a member keeps for a replica or a backup host that does not collect it, at least 256m. The disk needs that much free
          space. Beyond it the replica has to be copied again, and the backups have a gap.
      postgresql_leader_ttl:
        type: int
        default: 20
        description: Seconds after which a primary that is silent is replaced. Raise it if hosts or the network stall for longer than 5 seconds.
      postgresql_pause_timeout:
        type: int
        default: 5
        description: Seconds for which a switchover holds new queries while running transactions end. It tries three times, and then stops the rollout.
      postgresql_drain_timeout:
        type: int
        default: 15
        description: Seconds that a member waits for its connections to close before it restarts.
      postgresql_sync_timeout:
        type: int
        default: 3600
        description: Seconds that a run waits for a new member to copy the data.
      postgresql_admin_password:
        type: str
        required: true
        no_log: true
        description: Password of the superuser C(admin), for people and for restores.
      postgresql_member_password:
        type: str
        required: true
        no_log: true
        description: Password by which the members log in to each other. Change it together with C(platform_logins).
