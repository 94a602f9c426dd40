---
hosts: {mol-minio: 178}
vip: 174
groups: [minio, registry]
settings:
  platform_accept_risks: [MINIO_TOO_FEW_NODES]
  minio_buckets:
    - {name: gold, noncurrent_days: 7}
    - {name: probe, versioning: false, expire_days: 1}
