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
  - build - a file that the Dockerfile copies counts for the image, also if Git ignores it. A new jar was not built.
  - build - a checkout that lacks files of Git LFS, a submodule or a sparse path is refused. New workflows fetch them.
    In existing ones, give the checkout before the build the options ``lfs`` and ``submodules``.
  - validate - a host name in ``routes``, capitals in an image's name and a port in ``ansible_host`` get the right form
    as their advice. ``tls_acme_email`` must be a plain address.
breaking_changes:
  - build - ``.env`` files, dumps and keys that Git ignores stay out of the image, and the build names them. If the
    image needs one, as a frontend may need ``.env.production``, copy it by its name in the Dockerfile. Images that were
    built with ``COPY . .`` may have such files, so run ``corrente deploy --rebuild``.
  - validate - Let's Encrypt with only private names, such as ``office.local``, is refused. Set
    ``tls_acme_directory`` to an empty text there.
  - corrente - ``env import`` encrypts each value that is not plainly harmless. It wrote secrets with unfamiliar names
    as plain text, so check the ``env`` of earlier imports. Name values that should stay readable in ``--plain``.
  - corrente - ``env import`` fills in ``$NAME`` from earlier lines. It leaves out a command or a reference such as
    ``$(cat key)``, and then ends with status 3. Put such a text into single quotes if it is the value.
  - preview - a preview's name cannot have two hyphens in a row. Remove such previews before you upgrade, or let them
    expire. Run ``corrente deploy`` before the next preview.
