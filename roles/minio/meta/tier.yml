---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: MinIO
order: 10
calls: [gate, drain, undrain, settle]
members: {minimum: 4, noun: NODES, fixed: true, why: "with fewer than 4 the loss of one stops writes, or leaves them no drive to spare"}
images: [minio]
memory: [minio_memory_limit]
sizes:
  minio_memory_limit: {full: 1024m, medium: 768m, small: 512m}
sysctl:
  vm.max_map_count: 262144
  vm.vfs_cache_pressure: 50
  vm.dirty_background_ratio: 3
  vm.dirty_ratio: 10
  net.core.rmem_max: 4194304
  net.core.wmem_max: 4194304
ports:
  # The controller configures buckets, users and policies.
  - {port: 9000, purpose: S3, from: [self, clients, edge, backup, ops, operations, prometheus, containers],
     tls: true, monitored: true, people: true}
  - {port: 9001, purpose: console, from: [operations], tls: true, people: true}
# The edge passes S3 through as it is, so the members answer on the virtual address too.
certificate: {usages: [serverAuth, clientAuth], virtual_address: true}
# The nodes need the same release and settings, and some releases refuse to talk to others.
update:
  together: true
  refused:
    - difference: minio.command in another order
      advice: >-
        its nodes are listed in another order than when they were started, and would refuse their drives. Set
        minio_members to their addresses as the current release lists them (minio/current/compose.yml in platform_root), and run again.
    - difference: "single-drive: "
      advice: >-
        with these hosts in the group minio and these minio_drives it would start without its objects. To grow from one
        host, run playbooks/minio_grow.yml (docs/guides/add-or-remove-a-host.md#grow-s3-to-three-hosts). Otherwise undo the change in the inventory.
backend: {name: s3, mode: tcp, port: 9000, health: /minio/health/cluster/read, timeout_seconds: 300}
validation:
  rule: minio
  stoppable: false
  variables:
    - {name: minio_api_secret_key, with: [api]}
    - {name: minio_pipeline_secret_key, with: [worker, scheduler]}
probe:
  # A new release is started on all nodes at once.
  kinds: [{name: s3, through: [edge], budget: {gap: 60}}]
offers:
  name: s3
  port: 9000
  options:
    buckets:
      default: ["{app_with_hyphens}"]
      pattern: (?!(probe|ledger)$)[a-z0-9][a-z0-9-]{1,61}[a-z0-9]
      accepted: 3 to 63 small letters, digits and hyphens, other than probe and ledger
    access: {default: write, pattern: read|write|all, accepted: "read, write or all"}
    public_host: {default: "", pattern: "|([a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?[.])+[a-z0-9-]{1,63}", accepted: a host name in small letters without a port}
  variables: {region: minio_region}
  choices:
    actions:
      by: access
      cases:
        read: [s3:GetObject, s3:GetObjectTagging]
        write: [s3:GetObject, s3:PutObject, s3:DeleteObject, s3:AbortMultipartUpload, s3:ListMultipartUploadParts,
                s3:GetObjectTagging, s3:PutObjectTagging]
        all: ["s3:*"]
    other_buckets: {by: access, cases: {read: [], write: [], all: ["arn:aws:s3:::*"]}}
  # 5 GiB is the most that S3 takes in one request.
  public: {option: public_host, paths: ["/{buckets}"], max_body_mib: 5120}
  values:
    endpoint: s3:9000
    url: http://s3:9000
    public_url: https://{public_host}
    public_endpoint: "{public_host}"
    access_key: "{username}"
    secret_key: "{password}"
    region: "{region}"
  data:
    noun: bucket
    name: "{buckets}"
    keep: "{{buckets: {buckets}}}"
    everything: {access: all}
    rights:
      policy:
        statements:
          - &listing
            Effect: Allow
            Action: [s3:ListBucket, s3:GetBucketLocation, s3:ListBucketMultipartUploads]
            Resource: ["arn:aws:s3:::{buckets}"]
          - &objects
            Effect: Allow
            Action: ["{actions}"]
            Resource: ["arn:aws:s3:::{buckets}/*", "{other_buckets}"]
  copy: {user: restored, values: {public_url: "http://s3:9000", public_endpoint: "s3:9000"}}
  account:
    state: "{state}"
    access: "{access}"
    buckets: ["{buckets}"]
    user: {access_key: "{username}", secret_key: "{password}", policies: ["{username}"], state: "{state}"}
    policy:
      name: "{username}"
      state: "{state}"
      statements:
        - *listing
        - *objects
        # No older version is removed or overwritten.
        - {Effect: Deny, Action: [s3:DeleteObjectVersion], Resource: ["arn:aws:s3:::*"]}
        - {Effect: Deny, Action: [s3:PutObject], Resource: ["arn:aws:s3:::*"], Condition: {StringLike: {"s3:versionid": ["?*"]}}}
        # The rest limits `access: all`. A backup has a file manifest.json beside the directories of the buckets.
        - Effect: Deny
          Action: ["s3:*"]
          Resource: ["arn:aws:s3:::probe", "arn:aws:s3:::probe/*", "arn:aws:s3:::ledger", "arn:aws:s3:::ledger/*",
                     "arn:aws:s3:::manifest.json"]
        # Without s3:ListAllMyBuckets, MinIO lists the buckets that the user may read.
        - Effect: Deny
          Action: [s3:ListAllMyBuckets, s3:ForceDeleteBucket, s3:PutReplicationConfiguration, s3:ReplicateObject,
                   s3:ReplicateDelete, s3:BypassGovernanceRetention]
          Resource: ["arn:aws:s3:::*"]
        - {Effect: Deny, Action: [s3:DeleteBucket], Resource: ["arn:aws:s3:::{buckets}"]}
  boot_check: http /minio/health/cluster
  proxy:
    listen: 9000
    check:
      - option httpchk
      - http-check send meth GET uri /minio/health/cluster/read ver HTTP/1.1 hdr Host s3
      - http-check expect status 200
collector: {driver: minio, ports: {minio: 9000}}
extras:
  - when: platform_service_metrics
    alerts:
      # The drives of a node that is down count too, and MemberDown reports that node.
      - alert: MinIODriveOffline
        expr: max by (tier) (minio_cluster_drive_offline_total) > 0 unless on (tier) member:up == 0
        for: 10m
        labels: {severity: warning}
        annotations: {summary: "Drives of MinIO are offline: {{ $value }}."}
gate:
  start_time: true
  findings:
    - {code: MINIO_DETAILS_UNSEEN, follows: self}
    - {code: MINIO_QUORUM, follows: self}
    - {code: MINIO_VERSIONS_MIXED, fixed: true}
    - {code: MINIO_HEALING, unrelated: true}
    - code: MINIO_MEMBERS
      refuses: true
      advice: >-
        The nodes are what the cluster was made of, whatever a policy says. A host that takes the place of another one needs its address, and more room is
        another cluster: undo the change in the inventory. A single node grows by playbooks/minio_grow.yml.
backup:
  driver: minio
  parts: names
  login: [{key: access_key, variable: minio_root_user, default: platform-root}, {key: secret_key, variable: minio_root_password}]
