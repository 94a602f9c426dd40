---
argument_specs:
  main:
    short_description: Run a member of a MongoDB replica set
    description:
      - A member a host, TLS required, key file among the members, a user for each application.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      mongodb_image:
        type: str
        default: "{{ platform_images.mongodb }}"
        description: Image reference with digest, the official image C(mongo) or one with the same server.
      mongodb_version:
        type: str
        choices: ["7.0", "8.0"]
        default: "8.0"
        description: Series of the server in the image. The kernel's huge pages are set for it, as the vendor advises.
      mongodb_uid:
        type: int
        default: 10030
        description: User and group number that the container runs as, owner of the data.
      mongodb_root:
        type: path
        default: "{{ platform_root }}/mongodb"
        description: Directory of the tier on the host. Data is stored under C(data/).
      mongodb_memory_limit:
        type: str
        default: 1024m
        description: Memory limit of the container, 512m or more. The default is less on a small host.
      mongodb_cpu_limit:
        type: float
        default: 2.0
        description: CPUs that the container may use.
      mongodb_cache_gb:
        type: float
        description:
          - Size of WiredTiger's cache in GiB, 0.25 or more.
          - By default half of what is left of O(mongodb_memory_limit) after 1 GiB, the vendor's rule.
      mongodb_max_connections:
        type: int
        default: 2048
        description: Connections that a member accepts.
      mongodb_open_files:
        type: int
        default: 64000
        description:
          - Files and connections that the server may have open. The default is the least that the vendor asks for
            (U(https://www.mongodb.com/docs/manual/reference/ulimit/)).
      mongodb_oplog_mb:
        type: int
        default: 2048
        description:
          - Size of the oplog in MB. A member that was away for longer than the oplog reaches back must copy all data again.
          - At its end a run enlarges each member's oplog to its host's value, and never shrinks one.
          - One that is too small for a rollout is enlarged before it, by the command C(replSetResizeOplog).
      mongodb_oplog_min_hours:
        type: float
        default: 0
        description: Hours that the oplog reaches back at least, beyond its size if need be. V(0) lets the size decide.
      mongodb_slow_ms:
        type: int
        default: 100
        description: Milliseconds from which an operation is logged as slow, and recorded by a profiler of level 1.
      mongodb_slow_sample_rate:
        type: float
        default: 1.0
        description: Part of the slow operations that is logged, 0 to 1.
      mongodb_profilers:
        type: list
        elements: dict
        default: []
        description: Profilers of databases, on every member. A server that is started again has none until the next run.
        options:
          database:
            type: str
            required: true
            description: Name of the database.
          level:
            type: int
            choices: [0, 1, 2]
            required: true
            description: V(0) is off, V(1) records slow operations, V(2) all.
      mongodb_parameters:
        type: dict
        default: {}
        description: Further server parameters, as in C(setParameter) of the server's configuration.
      mongodb_quiesce_seconds:
        type: int
        default: 5
        description: >-
          Seconds that a member which is stopped, primary or not, still answers, so that reads end and clients go elsewhere. The server always waits this
          long, even without clients, so it adds to every restart. Drivers hear of it at once and repeat a read that is cut off.
      mongodb_stop_grace_seconds:
        type: int
        default: 120
        description: Seconds after which a member that was told to stop is killed. Must hold a step-down, O(mongodb_quiesce_seconds) and a last checkpoint.
      mongodb_set_name:
        type: str
        default: platform
        description: Name of the replica set. It cannot be changed later.
      mongodb_votes:
        type: int
        choices: [0, 1]
        default: 1
        description: Whether this host's member votes. At most 7 members do.
      mongodb_hidden:
        type: bool
        default: false
        description: Whether clients do not see this host's member, as for backups or reports.
      mongodb_delay:
        type: int
        default: 0
        description: Seconds by which this host's member stays behind on purpose. It should be hidden and have no vote.
      mongodb_priority:
        type: float
        description:
          - Who is preferred as primary, 0 to 1000; a member of priority 0 never is.
          - By default 1, and 0 for a member that is hidden, delayed or without vote.
      mongodb_replication_settings:
        type: dict
        default: {electionTimeoutMillis: 5000, heartbeatTimeoutSecs: 5}
        description:
          - Settings of the set, as in C(settings) of a replica set configuration.
          - If the primary's host is lost, writes wait for both timeouts, since the new primary first tries to catch up with the old one.
            MongoDB's own are 10 s each. Raise them if the network between the members often stalls for seconds.
      mongodb_members:
        type: list
        elements: dict
        description:
          - All members of the set, as the module M(novacorrente.platform.mongodb_settings) takes them.
          - By default the hosts of the group C(mongodb) with their votes, priorities and zones.
        options:
          host:
            type: str
            required: true
            description: Address and port.
          priority:
            type: float
            default: 1
            description: Who is preferred as primary.
          votes:
            type: int
            default: 1
            description: V(1) or V(0).
          hidden:
            type: bool
            default: false
            description: Whether clients do not see the member.
          delay:
            type: int
            default: 0
            description: Seconds by which it stays behind.
          oplog_mb:
            type: int
            default: 0
            description: Size in MB to which its oplog is enlarged; V(0) leaves it.
          tags:
            type: dict
            default: {}
            description: Tags; its zone.
      mongodb_sync_timeout:
        type: int
        default: 14400
        description: Seconds that a run waits for a new member to have copied the data. The next run goes on where one gave up.
      mongodb_database:
        type: str
        default: platform
        description: Database of the reference application.
      mongodb_roles:
        type: list
        elements: dict
        description: Custom roles, by default C(applier) with the example API and C(platform-probe) without it. One that is not named is left alone.
        options:
          name:
            type: str
            required: true
            description: Name of the role.
          database:
            type: str
            default: admin
            description: Database that the role belongs to.
          privileges:
            type: list
            elements: dict
            default: []
            description: Privileges, each with C(resource) and C(actions).
          roles:
            type: list
            elements: dict
            default: []
            description: Roles that it inherits, each with C(role) and C(db).
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the role.
      mongodb_users:
        type: list
        elements: dict
        description: >-
          Users. By default C(admin), C(backup) (reads all) if there is a group C(backup), and with the example API C(api) (reads and writes the database)
          and C(applier) (reads the outbox). Without that API there is C(platform-probe).
          Deleting an entry that you have added removes its user.
        options:
          name:
            type: str
            required: true
            description: Name of the user.
          database:
            type: str
            default: admin
            description: Database that the user logs in at.
          password:
            type: str
            no_log: true
            description: Password.
          roles:
            type: list
            elements: dict
            default: []
            description: The user's roles, no others, each with C(role) and C(db) (C(admin) if it is left out).
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the user.
      mongodb_indexes:
        type: list
        elements: dict
        description:
          - Indexes that must exist, by default those of the example API if the inventory has it (C(examples/pipeline/source/api/app/schema.py)).
          - One that exists with other keys or options is not replaced; the run stops and says what to do.
        options:
          database:
            type: str
            required: true
            description: Database of the collection.
          collection:
            type: str
            required: true
            description: Name of the collection.
          name:
            type: str
            required: true
            description: Name of the index.
          keys:
            type: list
            elements: dict
            default: []
            description: "Fields in their order, each a dictionary with one entry such as C({created: -1})."
          unique:
            type: bool
            default: false
            description: Whether two documents with the same keys are refused.
          sparse:
            type: bool
            default: false
            description: Whether documents without the fields are left out.
          expire_after_seconds:
            type: int
            description: Seconds after the date in the field at which a document is removed.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the index.
      mongodb_keyfile:
        type: raw
        required: true
        no_log: true
        description:
          - Key by which members know each other, 32 to 1024 characters of the base64 set, or a list of such keys while they are changed.
          - Anyone who has it may do everything in every member.
      mongodb_admin_password:
        type: str
        required: true
        no_log: true
        description: Password of the user C(admin), who may do everything.
      mongodb_api_password:
        type: str
        no_log: true
        description:
          - Password of the user C(api).
          - Optional. If it is set, the preset of that name logs in with it.
      mongodb_applier_password:
        type: str
        no_log: true
        description:
          - Password of the user C(applier).
          - Optional. If it is set, the preset of that name logs in with it.
