---
minor_changes:
  - applications - ``ports`` and ``aliases`` give private TCP under the names that a Compose file had.
  - applications - ``stateful`` runs any image with data, with consistent backups and a place in copies. There are recipes for MariaDB and RabbitMQ.
  - applications - the keys ``health_port``, ``once`` and ``allow_root``, and the ``port`` of a route.
  - corrente - ``init`` offers to import a Compose file, and ``import compose`` has ``--keep`` and ``--to-platform``.
  - validation - ``APP_HOST_NAME`` warns of a host name that will not resolve.
  - applications - ``build.secrets`` keeps a token out of the image.
  - postgresql - extensions such as PostGIS are added to the image by name, or by ``postgresql_extensions``. ``POSTGRESQL_EXTENSION`` names a missing one.
  - corrente - ``db import`` lists what it leaves out, and has ``--dry-run``.
  - minio - it runs on one host, and ``minio_grow.yml`` makes a cluster of it.
  - applications - with the access ``all`` an application creates its own buckets, which are backed up.
  - example - it runs with the variables of a plain Compose file, and its scheduler needs no Redis as ``standalone``.
bugfixes:
  - example - a second header row with a single period no longer loads as data.
  - corrente - ``db dump`` and ``db import`` take PostGIS, forced row security, and the dumps of Heroku, RDS and Supabase.
  - postgresql - a restore onto another processor architecture builds the indexes again.
  - redis - ``FLUSHDB`` no longer drops the indexes of the search module, and ``REDIS_SEARCH`` warns where it cannot work.
  - corrente - ``import compose`` keeps databases, ports, links and one-off services, and tells servers from clients and from vendors' images.
  - corrente - ``env import`` reads ``$$``, names alone, names that begin with a digit, and comments in Latin-1.
