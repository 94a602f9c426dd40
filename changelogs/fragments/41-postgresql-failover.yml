---
minor_changes:
  - postgresql - writes wait less during a switchover. The replicas elect the new primary, so in check mode ``postgresql_drain`` names a possible successor.
  - postgresql - ``site.yml`` warns if a new image has changed the version of a collation that is in use, and lists the statements that rebuild the indexes.
  - tiers - the hook ``client_migrated`` runs after the ``before_deploy`` of an application that uses the tier.
bugfixes:
  - >-
    postgresql - ``images/postgresql`` has Patroni 4.1.5. Version 4.0.7 could stop a healthy primary when etcd changed its leader. Build the image again;
    ``site.yml`` warns until you do.
  - postgresql - a primary that was lost during a bulk load was not replaced, because both replicas were more than 1 MiB behind.
  - postgresql - Patroni's timeout for etcd was shorter than an election there.
  - postgresql - with transaction pooling, prepared statements failed with ``cached plan must not change result type`` after a migration by ``before_deploy``.
  - >-
    postgresql, app, edge - a TCP connection that was being opened when its server was marked down never ended. After a power cut of PostgreSQL's primary,
    writes therefore waited 50 s. The first run restarts the applications' proxies and PostgreSQL.
known_issues:
  - postgresql - a commit that is cancelled while it waits for a replica is reported as successful with a warning, and a failover can lose it.
