---
minor_changes:
  - lab - a new lab runs the example as the entries of ``platform_apps`` in ``examples/pipeline``. An existing lab keeps
    its roles until ``make demo EXAMPLE=apps`` or ``make test`` replaces its hosts.
  - app - ``health_command`` checks a worker, and the option ``access`` of ``uses.s3`` gives a read-only account.
  - backup - ``backup_example_image`` lets a drill query the example's API when it is an entry of ``platform_apps``.
deprecated_features:
  - The roles ``api``, ``worker``, ``scheduler`` and ``applier`` are frozen. They keep working for existing inventories.
    New inventories use ``examples/pipeline/apps.yml``.
bugfixes:
  - app - ``site.yml --check`` works before the first deployment, when the platform's registry does not have an
    application's image and the application has no certificate.
