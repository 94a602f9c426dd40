---
# site.yml with MinIO on one host.
