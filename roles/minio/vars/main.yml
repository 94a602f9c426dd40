---
# Which users exist. The probe uses the pipeline's where there is one.
__minio_accounts:
  api: "{{ __platform_example_api and minio_api_secret_key is defined }}"
  pipeline: "{{ __platform_example_pipeline and minio_pipeline_secret_key is defined }}"
  platform-probe: "{{ not (__platform_example_pipeline and minio_pipeline_secret_key is defined) }}"

__minio_single: "{{ minio_members | length == 1 and minio_drives | length == 1 }}"

__minio_apps: "{{ query('novacorrente.platform.app_accounts', 's3') }}"

__minio_example_buckets:
  # With any lock, nobody can have MinIO remove a folder with all versions (x-minio-force-delete), for which s3:DeleteObject is enough.
  - {name: bronze, versioning: true, noncurrent_days: 30, locked_days: 1}
  - {name: silver, versioning: true, noncurrent_days: 30}
  - {name: gold, versioning: true, noncurrent_days: 90, locked_days: 30}
__minio_platform_buckets:
  # Written during rollouts by the role probe.
  - {name: probe, versioning: false, expire_days: 1}
  # Written each minute by the backup host: after a restore the newest number tells what is lost.
  - {name: ledger, versioning: false, expire_days: 7}

__minio_policies:
  - name: api
    statements:
      - Effect: Allow
        Action: [s3:ListBucket, s3:GetBucketLocation]
        Resource: ["arn:aws:s3:::gold"]
      - Effect: Allow
        Action: [s3:GetObject]
        Resource: ["arn:aws:s3:::gold/*"]
  - name: pipeline
    statements:
      - Effect: Allow
        Action: [s3:ListBucket, s3:GetBucketLocation]
        Resource: ["arn:aws:s3:::bronze", "arn:aws:s3:::silver", "arn:aws:s3:::gold"]
      - Effect: Allow
        Action: [s3:GetObject, s3:PutObject, s3:AbortMultipartUpload]
        Resource: ["arn:aws:s3:::bronze/*", "arn:aws:s3:::silver/*", "arn:aws:s3:::gold/*"]
      - Effect: Allow
        Action: [s3:DeleteObject]
        Resource: ["arn:aws:s3:::bronze/*", "arn:aws:s3:::gold/*"]
      - Effect: Allow
        Action: [s3:GetObject, s3:PutObject]
        Resource: ["arn:aws:s3:::probe/*"]
      # No older version is removed or overwritten. MinIO asks for the first right only where it is denied, and takes a PUT with the id of a version.
      - Effect: Deny
        Action: [s3:DeleteObjectVersion]
        Resource: ["arn:aws:s3:::*"]
      - Effect: Deny
        Action: [s3:PutObject]
        Resource: ["arn:aws:s3:::*"]
        Condition: {StringLike: {"s3:versionid": ["?*"]}}
  - name: platform-probe
    statements:
      - Effect: Allow
        Action: [s3:GetObject, s3:PutObject]
        Resource: ["arn:aws:s3:::probe/*"]
  - name: backup
    statements:
      - Effect: Allow
        Action: [s3:ListBucket, s3:ListBucketVersions, s3:GetBucketLocation, s3:GetObject, s3:GetObjectVersion, s3:GetObjectTagging, s3:GetObjectVersionTagging]
        Resource: ["arn:aws:s3:::*"]
      - Effect: Allow
        Action: [s3:GetBucketVersioning, s3:GetBucketObjectLockConfiguration, s3:GetLifecycleConfiguration,
                 s3:GetBucketPolicy, s3:GetBucketTagging]
        Resource: ["arn:aws:s3:::*"]
      - Effect: Allow
        Action: [s3:PutObject]
        Resource: ["arn:aws:s3:::ledger/*"]

# The options of the modules that the engine and the task files call.
__minio_release_options:
  state: staged
  tier: minio
  root: "{{ platform_root }}"
  owner: "{{ minio_uid }}"
  directories: "{{ minio_drives | map('community.general.dict_kv', 'path') | list }}"
  images: ["{{ minio_image }}"]
  reload:
    - service: minio
      signal: HUP

__minio_gate_options:
  members: "{{ groups['minio'] | novacorrente.platform.members(hostvars, 9000) }}"
  ca_file: "{{ platform_pki_dir }}/ca.crt"
  access_key: "{{ minio_root_user }}"
  secret_key: "{{ minio_root_password }}"
  region: "{{ minio_region }}"
  probe_bucket: "{{ minio_buckets | reject('in', __minio_locked) | map(attribute='name') | first | default('') }}"
# What is written there cannot be removed.
__minio_locked: "{{ minio_buckets | selectattr('locked_days', 'defined') | selectattr('locked_days') }}"

__minio_settle_options:
  endpoints: "{{ minio_admin_endpoints }}"
  ca_certificate: "{{ platform_ca_certificate }}"
  access_key: "{{ minio_root_user }}"
  secret_key: "{{ minio_root_password }}"
  region: "{{ minio_region }}"
  buckets: "{{ minio_buckets + __minio_app_buckets | map('community.general.dict_kv', 'name') | map('combine', {'noncurrent_days': 30}) | list }}"
  replication: "{{ minio_replication or omit }}"
  policies: "{{ minio_policies + __minio_apps | map(attribute='policy') | list + __minio_people.policies }}"
  users: "{{ minio_users + __minio_apps | map(attribute='user') | list + __minio_people.users
    + __platform_ended_logins | map('community.general.dict_kv', 'access_key') | map('combine', {'state': 'absent'}) | list }}"
  tracked: "{{ minio_users | map(attribute='access_key') | reject('in', __platform_own_logins) | list }}"
__minio_people: "{{ __platform_people | novacorrente.platform._people_accounts('s3') }}"
__minio_app_buckets: "{{ __minio_apps | selectattr('state', 'eq', 'present') | map(attribute='buckets') | flatten | unique
  | reject('in', minio_buckets | map(attribute='name') | list) | list }}"
