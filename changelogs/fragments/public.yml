---
breaking_changes:
  - >-
    A deployment refuses an application that visitors can reach if its entry has a placeholder as a key or password,
    such as ``changethis`` (``APP_PUBLIC_PLACEHOLDER``), or a debugger or a development server, such as
    ``FLASK_DEBUG=1`` or ``manage.py runserver`` (``APP_PUBLIC_DEBUG``). Run ``corrente doctor`` after the upgrade.
    Change what it names, or add the line that it prints to the entry, such as ``accept_unsafe: [FLASK_DEBUG]``.
    Rollbacks, restores and disaster recovery are not refused.
  - >-
    ``APP_PUBLIC_DEBUG`` also refuses a debugger or a development server in the image's ``ENTRYPOINT``, ``CMD`` or ``ENV``.
