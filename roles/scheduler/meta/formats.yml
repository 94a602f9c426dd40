---
# Formats of this role's options, see docs/validation.md. Other texts must fit on a line, and other numbers must not be negative.
scheduler_image: word
scheduler_memory_mib: [6, 16777216]
scheduler_cron: cron
scheduler_time_zone: time_zone
scheduler_sentinels: endpoints
scheduler_misfire_seconds: [60, 604800]
