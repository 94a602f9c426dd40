---
# Object storage. What is commented out has the default that is shown; all variables: roles/minio/README.md.

# The directories of each node's drives, the same on every node, each on a disk of its own (XFS). Never shorten or reorder the list of a
# cluster that holds data.
minio_drives:
  - /srv/minio/drive1
  - /srv/minio/drive2

# Drives of an erasure set that may be lost without losing data, as EC:4. Empty: MinIO's own choice by the size of the set (4 for 8 or more).
# minio_parity: ""

minio_memory_limit: 1024m
# minio_cpu_limit: 2.0

# The buckets are in all/apps.yml.
