---
# site.yml with the backups of Redis on one host.
