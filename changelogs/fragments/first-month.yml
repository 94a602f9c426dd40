---
minor_changes:
  - app - an entry with ``extends`` takes the image or build, the variables and the data services of another.
  - app - a job can have its own ``time_zone``. Validation warns if its ``TZ`` is not the time zone of its schedule.
  - app - ``health_command_seconds`` is the timeout of a worker's ``health_command``.
