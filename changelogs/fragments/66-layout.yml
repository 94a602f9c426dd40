---
minor_changes:
  - >-
    hosts - the programs' Python files are installed below ``/usr/local/lib/platform/programs``. The commands keep their
    paths. ``platform-backup points`` lists the recovery points as JSON.
  - >-
    example - its source is in ``examples/pipeline/source``, and ``apps`` is a link to it. ``inventories/prod`` and
    ``inventories/staging`` run it as ``platform_apps``, with one member of Neo4j. If your hosts run the deprecated
    roles from one of them, delete its ``group_vars/all/apps.yml`` and keep your ``hosts.yml``.
  - >-
    validation - ``APP_REPLACES_TIER`` stops an application that would take the place of a deployed role. It can be
    accepted in ``platform_accept_risks``.
  - >-
    images - the collection's archive also has the Dockerfiles of HAProxy, MongoDB, Neo4j and Redis.
