---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
minio_image: word
minio_root: mount
minio_drives: mount
minio_members: word
minio_admin_endpoints: word
minio_parity: word
minio_region: word
minio_root_user: word
minio_memory_limit: compose_size
minio_environment: line
minio_environment.<key>: name
