---
minor_changes:
  - >-
    postgresql - ``playbooks/postgresql_upgrade.yml`` upgrades to another major version while the poolers hold queries. It makes a dry run on a
    restored backup first, and rolls back by itself if the conversion fails. See ``docs/guides/upgrade-postgresql.md``.
