---
minor_changes:
  - app - an entry with ``extends`` takes the image or build, the variables and the data services of another.
  - app - a job can have its own ``time_zone``. Validation warns if its ``TZ`` is not the time zone of its schedule.
  - app - ``health_command_seconds`` is the timeout of a worker's ``health_command``.
  - preview - the login is exchanged for a cookie, so the application gets the header ``Authorization``.
  - preview - an application's frontends join its preview, and call the preview's API. ``copies.frontends`` chooses
    them.
  - corrente - each verb that takes an application accepts it as the first argument, and with ``--app``.
breaking_changes:
  - preview - a preview's name cannot have two hyphens in a row. Remove such previews before you upgrade, or let them
    expire. Run ``corrente deploy`` before the next preview.
