---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
backup_directory: path
backup_schedules.minio: calendar
backup_schedules.mongodb: calendar
backup_schedules.neo4j: calendar
backup_schedules.postgresql: calendar
backup_schedules.redis: calendar
backup_schedules.volumes: calendar
backup_prune_schedule: calendar
backup_drill_schedule: calendar
backup_memory_max: systemd_size
backup_escrow_recipient: text
