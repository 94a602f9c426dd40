---
major_changes:
  - "``platform_apps`` runs any container image as a web application, worker or scheduled job. See ``docs/guides/deploy-an-application.md``."
  - Every tier is optional, and ``platform_extra_tiers`` adds your own roles as tiers. See ``docs/guides/add-a-tier.md``.
minor_changes:
  - neo4j - applications can write to Neo4j directly. The outbox is the default only with both the example API and MongoDB. Accept ``NEO4J_SINGLE`` to allow
    restarts of a single member.
  - A new API image no longer restarts Neo4j.
  - Tiers can share hosts. ``inventories/small.yml`` runs everything on three.
  - tls - the edge's certificate and the default of ``tls_acme_names`` include the host names of all routes.
  - prometheus - the exporter serves ``/var/lib/platform-*/metrics/*.prom``, and HAProxy's series have the label ``tier``.
  - validate - has new findings, such as ``TIER_LEFT``, ``FIREWALL_FOREIGN``, ``ENGINE_FOREIGN``, ``EDGE_CERTIFICATE`` and ``REDIS_MEMORY``. It looks up images
    with ``docker_registry_logins``. See ``docs/validation.md``.
  - secrets - ``secrets_singly`` encrypts each value separately, as AWX requires.
  - api - has migrations, search by title, more users (``api_users``) and a configurable login limit (``api_login_attempts_per_minute``).
bugfixes:
  - pipeline - values that first appear late in a CSV or JSON file are no longer rounded or misread. One slow table no longer blocks the others.
  - scheduler - a change of the clock, time zone or schedule no longer causes extra or missing runs.
  - worker - a job survives a failover of the queue. A release that cannot use its buckets fails its gate.
  - api - every page of a large table can be read, and cached tables are served while MinIO hangs.
  - frontend - reports an API that is offline, and a table that is missing or needs a login.
security_fixes:
  - edge - the firewall limits the connections of one address (``host_firewall_connections_per_client``).
  - api - reads a request body only after authentication, closes a WebSocket when its login expires, and applies removed rights with the rollout.
  - minio - a worker's key cannot remove or overwrite old object versions. A new ``bronze`` bucket has an object lock; an older one gets a warning.
  - pipeline - a job can no longer name callbacks. ``worker_tables`` is treated as a secret.
  - host - fails if sshd ignores the settings that forbid root and password logins.
  - release - log lines in the error of a failed start contain no secrets.
