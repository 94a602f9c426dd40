---
argument_specs:
  main:
    short_description: Run a node of MinIO
    description:
      - Distributed, erasure coded object storage with TLS. All drives of all nodes make one pool.
      - A single node has one drive and no parity.
    author:
      - Nova Corrente platform team
    version_added: 0.1.0
    options:
      minio_image:
        type: str
        default: "{{ platform_images.minio }}"
        description: Image reference with digest. Upstream is archived, so C(images/minio) builds the server; any image with the same server fits.
      minio_uid:
        type: int
        default: 10010
        description: User and group number that the container runs as, owner of the drives.
      minio_root:
        type: path
        default: "{{ platform_root }}/minio"
        description: Directory of the tier on the host.
      minio_drives:
        type: list
        elements: path
        description:
          - Directories on the host, one a drive, each on a disk of its own in production.
          - By default C(data1) and C(data2) in O(minio_root), and only C(data) if the group has one host.
          - Number and order are the same on all nodes and stay what they were when the cluster was first started.
      minio_members:
        type: list
        elements: str
        default: "{{ groups['minio'] | novacorrente.platform.addresses(hostvars) }}"
        description: Addresses of all nodes, the same list in the same order on each.
      minio_admin_endpoints:
        type: list
        elements: str
        default: "{{ minio_members | map('regex_replace', '$', ':9000') | list }}"
        description: Nodes as C(host:port) by which the controller reaches the cluster to configure buckets and users.
      minio_parity:
        type: raw
        default: ""
        description:
          - Parity drives of an erasure set, as a number or as C(EC:n).
          - Empty leaves it to MinIO, which takes 4 for sets of 8 drives and more, and up to half of the drives for smaller ones.
      minio_region:
        type: str
        default: us-east-1
        description: Region of the site.
      minio_root_user:
        type: str
        default: platform-root
        description: Access key of the administrator, 3 characters or more.
      minio_metrics_auth:
        type: str
        default: jwt
        choices: [jwt, public]
        description: Who may read C(/minio/v2/metrics). V(jwt) asks for a bearer token signed with the root password, V(public) for nothing.
      minio_stale_upload_hours:
        type: int
        default: 168
        description: Hours after which uploads in parts that were never finished are removed, in all buckets.
      minio_memory_limit:
        type: str
        default: 1024m
        description: Memory limit of the container. MinIO takes the number of requests that it serves at a time from it. The default is less on a small host.
      minio_cpu_limit:
        type: float
        default: 2.0
        description: CPUs that the container may use.
      minio_environment:
        type: dict
        default: {}
        description: Further C(MINIO_*) settings. They are written to the secret settings file, the same on all nodes.
      minio_buckets:
        type: list
        elements: dict
        description:
          - Buckets that must exist. None is ever removed.
          - By default C(probe) and C(ledger), and with the example application C(bronze), C(silver) and C(gold). Their settings are in C(vars/main.yml).
        options:
          name:
            type: str
            required: true
            description: Name of the bucket.
          versioning:
            type: bool
            default: true
            description: Whether each version of an object is kept.
          noncurrent_days:
            type: int
            default: 0
            description: Days after which a version that has been replaced or deleted expires. V(0) keeps it for ever.
          expire_days:
            type: int
            default: 0
            description: Days after which objects expire. V(0) keeps them for ever.
          locked_days:
            type: int
            default: 0
            description: >-
              Days for which nobody, the administrator included, can remove a version of an object (object lock). MinIO locks only buckets that were made for
              it; another one is left as it is, with a warning.
      minio_replication:
        type: dict
        default: {}
        description: Another deployment of MinIO to which buckets are replicated. All four keys are needed. Empty for none.
        options:
          endpoint:
            type: str
            description: Its address as C(host:port), reached by TLS from each node.
          access_key:
            type: str
            description: Access key of a user there.
          secret_key:
            type: str
            no_log: true
            description: Secret key of that user.
          buckets:
            type: list
            elements: str
            description: Buckets that are replicated, of those in O(minio_buckets) that have versions.
      minio_policies:
        type: list
        elements: dict
        description: Policies, by default one for each default user (C(vars/main.yml)). A policy that is not named is left alone.
        options:
          name:
            type: str
            required: true
            description: Name of the policy.
          statements:
            type: list
            elements: dict
            default: []
            description: Statements as in an IAM policy document.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the policy.
      minio_users:
        type: list
        elements: dict
        description: >-
          Users, each by default with the policy of its name. These are C(api) and C(pipeline) with the example application, C(platform-probe) without
          C(pipeline), and C(backup) if there is a group C(backup).
          Deleting an entry that you have added removes its user.
        options:
          access_key:
            type: str
            required: true
            description: Access key, the user's name.
          secret_key:
            type: str
            no_log: true
            description: Secret key of 8 to 40 characters.
          policies:
            type: list
            elements: str
            default: []
            description: Names of the user's policies, no others.
          state:
            type: str
            choices: [present, absent]
            default: present
            description: V(absent) removes the user.
      minio_root_password:
        type: str
        required: true
        no_log: true
        description: Secret key of the administrator. Nodes speak to each other with it, so it is changed on all at once, see C(inventories/README.md).
      minio_api_secret_key:
        type: str
        no_log: true
        description:
          - Secret key of the user C(api).
          - Optional. If it is set, the preset of that name logs in with it.
      minio_pipeline_secret_key:
        type: str
        no_log: true
        description:
          - Secret key of the user C(pipeline).
          - Optional. If it is set, the pipeline's presets log in with it.
