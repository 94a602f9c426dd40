---
argument_specs:
  main:
    short_description: Run a member of Neo4j
    description:
      - Enterprise members are one cluster. Community has no cluster. It is one server that applications write to, or independent servers that the
        example API's outbox in MongoDB keeps equal.
      - Bolt and HTTPS with certificates of the private CA, on the host's own address only.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      neo4j_image:
        type: str
        default: "{{ platform_images.neo4j }}"
        description: Image reference with digest, of Neo4j 5.26 in the edition of O(neo4j_edition), official or of C(images/neo4j) (Community).
      neo4j_edition:
        type: str
        choices: [community, enterprise]
        default: community
        description: Edition of the image. V(enterprise) makes a cluster of all members and needs O(neo4j_accept_license).
      neo4j_accept_license:
        type: bool
        default: false
        description: Says that you have a licence of the Enterprise edition and accept its agreement. Handed to the server as C(NEO4J_ACCEPT_LICENSE_AGREEMENT).
      neo4j_uid:
        type: int
        default: 10040
        description: User and group number that the containers run as.
      neo4j_root:
        type: path
        default: "{{ platform_root }}/neo4j"
        description: Directory of the tier on the host. Data is stored under C(data/), the server's own logs under C(logs/).
      neo4j_members:
        type: list
        elements: str
        default: "{{ groups['neo4j'] | novacorrente.platform.addresses(hostvars) }}"
        description: Addresses of all members.
      neo4j_memory_mib:
        type: int
        default: 1024
        description: Memory limit of the server's container in MiB. Heap and page cache follow from it. The default is less on a small host.
      neo4j_heap_mib:
        type: int
        description: Heap in MiB.
      neo4j_page_cache_mib:
        type: int
        description: Memory for the pages of the store in MiB. Best if the whole store fits into it.
      neo4j_cpus:
        type: float
        default: 2.0
        description: CPUs that the server's container may use.
      neo4j_open_files:
        type: int
        default: 40000
        description:
          - Files and connections that the server may have open. The default is the least that the vendor asks for
            (U(https://neo4j.com/docs/operations-manual/current/installation/linux/tarball/)).
      neo4j_tx_log_size:
        type: str
        default: 16m
        description: Size of one file of the transaction log.
      neo4j_tx_log_retention:
        type: str
        default: 2 days 1G
        description: How long files of the transaction log are kept, as C(db.tx_log.rotation.retention_policy) takes it.
      neo4j_settings:
        type: dict
        default: {}
        description: >-
          Further settings of C(neo4j.conf), by their names. Each replaces the role's setting of that name; C(server.jvm.additional) is added.
          Settings of a cluster are refused with O(neo4j_edition=community).
      neo4j_jvm_options:
        type: list
        elements: str
        default: []
        description: Further options of the JVM.
      neo4j_apoc:
        type: bool
        default: false
        description: Loads APOC Core from the image's directory C(labs). Its procedures reach no file and no address.
      neo4j_users:
        type: list
        elements: dict
        description:
          - Users beside the administrator and those of applications.
          - Deleting an entry that you have added removes its user.
          - With the outbox the default is C(api) (role C(reader)) and C(applier) (role C(architect)). Without it there is none.
          - Community has no roles. Each of its users may do everything, and a name of its own only lets a password be changed alone.
        options:
          name:
            type: str
            required: true
            description: Name of the user, letters, digits and C(_).
          password:
            type: str
            no_log: true
            description: Password of 8 characters or more.
          roles:
            type: list
            elements: str
            default: []
            description: Roles of the user in Enterprise, no others.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the user.
      neo4j_constraints:
        type: list
        elements: dict
        description:
          - Properties of a label's nodes that are unique. One that is not named is left alone.
          - With the outbox the default is C(insight_id) and C(outbox_id), which the example API needs. Without it there is none.
        options:
          name:
            type: str
            required: true
            description: Name of the constraint, letters, digits and C(_).
          label:
            type: str
            description: Label of the nodes.
          properties:
            type: list
            elements: str
            description: Properties that are unique together.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the constraint.
      neo4j_indexes:
        type: list
        elements: dict
        default: []
        description: Indexes. One that is not named is left alone. The reference app needs none beside its constraints.
        options:
          name:
            type: str
            required: true
            description: Name of the index, letters, digits and C(_).
          label:
            type: str
            description: Label of the nodes.
          properties:
            type: list
            elements: str
            description: Properties that are indexed.
          type:
            type: str
            choices: [range, text]
            default: range
            description: V(range) for equality, ranges and prefixes, V(text) for words within texts.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the index.
      neo4j_applier:
        type: bool
        description:
          - Whether an applier runs beside the member and copies the changes of the example API from the outbox in MongoDB into the graph.
          - The default is V(true) if the inventory has both the example API and MongoDB. Two or more Community members need it.
          - With V(false) applications write to Neo4j directly, and the example API does not use the graph.
      neo4j_api_password:
        type: str
        no_log: true
        description: If it is set, the preset C(api) logs in with it as C(api), which may only read in Enterprise.
      neo4j_applier_password:
        type: str
        no_log: true
        description: If it is set, the preset C(applier) logs in with it as C(applier).
      neo4j_outbox_members:
        type: list
        elements: str
        default: "{{ groups['mongodb'] | default([]) | novacorrente.platform.addresses(hostvars) | map('regex_replace', '$', ':27017') | list }}"
        description: Members of the replica set that holds the outbox, as C(host:port).
      neo4j_outbox_replica_set:
        type: str
        default: mongodb_set_name of MongoDB's members
        description: Name of that replica set.
      neo4j_outbox_database:
        type: str
        default: mongodb_database of MongoDB's members
        description: Database of the outbox, the same as the API's.
      neo4j_outbox_username:
        type: str
        default: "applier{{ __platform_login }}"
        description: User of the applier in MongoDB, who only reads the outbox.
      neo4j_outbox_password:
        type: str
        no_log: true
        default: "{{ mongodb_applier_password | default('') }}"
        description: Password of that user.
      neo4j_password:
        type: str
        required: true
        no_log: true
        description: Password of the administrator C(neo4j). Given to a new server before its first start; changed with O(neo4j_previous_password).
      neo4j_previous_password:
        type: str
        no_log: true
        description: Password of the administrator before a change of O(neo4j_password). Only needed until the change has run once on all members.
