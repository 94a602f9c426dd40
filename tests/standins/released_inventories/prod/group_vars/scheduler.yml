---
# The scheduler of the pipeline. Its entry in all/apps.yml reads these variables.

# When the pipeline runs (minute, hour, day, month, weekday), in the time zone platform_time_zone.
scheduler_cron: 0 2 * * *
# scheduler_memory_mib: 256
