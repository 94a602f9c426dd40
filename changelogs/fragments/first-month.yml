---
minor_changes:
  - app - an entry with ``extends`` takes the image or build, the variables and the data services of another.
  - app - a job can have its own ``time_zone``. Validation warns if its ``TZ`` is not the time zone of its schedule.
  - app - ``health_command_seconds`` is the timeout of a worker's ``health_command``.
  - preview - the login is exchanged for a cookie, so the application gets the header ``Authorization``.
  - preview - an application's frontends join its preview, and call the preview's API. ``copies.frontends`` chooses
    them.
  - corrente - each verb that takes an application accepts it as the first argument, and with ``--app``.
  - corrente - ``env set`` and ``env unset`` edit an application's plain variables.
  - corrente - ``run JOB`` runs a scheduled job now, and ``status`` names an application that is near its memory limit.
bugfixes:
  - corrente - ``env import`` reads the exports of Heroku and Dokku to the byte, also in JSON. It kept the backslashes
    that Heroku adds, and refused Dokku's apostrophes.
breaking_changes:
  - corrente - ``env import`` encrypts each value that is not plainly harmless. It wrote secrets with unfamiliar names
    as plain text, so check the ``env`` of earlier imports. Name values that should stay readable in ``--plain``.
  - corrente - ``env import`` fills in ``$NAME`` from earlier lines. It leaves out a command or a reference such as
    ``$(cat key)``, and then ends with status 3. Put such a text into single quotes if it is the value.
  - preview - a preview's name cannot have two hyphens in a row. Remove such previews before you upgrade, or let them
    expire. Run ``corrente deploy`` before the next preview.
