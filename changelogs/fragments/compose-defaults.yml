---
breaking_changes:
  - >-
    ``corrente import compose`` keeps one container of each service, as Compose did, unless the service has visitors and
    no volume. Remove ``singleton``, ``stateful`` or ``strategy`` from an imported entry if two containers may run at
    once. Existing entries do not change.
  - >-
    The import no longer builds images, and ``--no-build`` has no effect. Its notes follow from the Dockerfile, and the
    first deployment's build checks the image.
security_fixes:
  - >-
    The import leaves out placeholders such as ``changethis``, and passwords that are in Git. A deployment refuses until
    ``corrente secrets set`` has given them values. In a project that was imported earlier, change such secrets yourself.
minor_changes:
  - >-
    ``corrente import compose`` merges several files as Compose does. ``corrente init`` takes ``--compose`` several
    times, ``--skip`` and ``--env-file``.
  - >-
    The import shows at most five notes. The first has each published port, host name and served folder without a route.
bugfixes:
  - >-
    The import keeps a database server whose clients name further databases, gives a proxy that stays its host names as
    routes, drops a route only for a middleware that can be a login, and carries a health command's timeout over.
