---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: One command takes fresh Debian hosts to MinIO, Redis, the example
        application and the edge, all over TLS.
    release_date: '2026-11-22'
  0.3.0:
    changes:
      breaking_changes:
        - The upgrade restarts the edge, Redis, PostgreSQL and the applications. Failed
          requests fail a run (``probe_budget``).
        - '``site.yml``, ``certificates.yml``, ``maintenance.yml`` and ``status.yml``
          refuse ``-e tier=``. ``status.yml`` and ``restore.yml`` refuse ``--limit``.'
        - The example's images are built from ``apps/``. Its pipeline refuses an ambiguous
          file, and names the option to set. An empty CSV cell is NULL.
      bugfixes:
        - A member started with empty data if its disk was not mounted. A new host
          could become the Redis master.
        - The GitHub workflows could deploy every push to production. Update them.
        - Backups lacked the metadata of S3 objects, could have gaps, and the escrow
          could lack the CA.
        - A restore of MongoDB dropped collections named ``restored.*``. Drop any
          that an interrupted restore has left.
        - Patroni 4.0.7 could stop a healthy primary. Build PostgreSQL's image again.
      known_issues:
        - PostgreSQL reports a commit as successful, with a warning, if it is cancelled
          while it waits for a replica. A failover can lose it.
      major_changes:
        - The command ``corrente`` creates and operates a project. ``platform_apps``
          runs any image on hosts or Kubernetes.
        - Every change is a rollout, with a plan, health gates, a canary and an automatic
          rollback.
        - PostgreSQL, MongoDB and Neo4j are new, as are encrypted backups, restore
          drills, release tests and previews.
        - Monitoring, self-healing, central logs, certificate renewal, a web application
          firewall and image scans are new.
      release_summary: The platform runs your own applications and their data services,
        and updates them without failed requests. See ``docs/guides/upgrade.md``.
        There is no version 0.2.0.
      security_fixes:
        - '``redis:8.0`` lacks the fix of CVE-2026-81934. Use 8.2.'
        - '``--diff`` showed the log store''s TLS keys and Prometheus'' password.
          If you have kept such output, rotate the CA and that password.'
        - A compromised backup host could have true snapshots pruned, or make a restore
          write outside its directory.
        - Pods with routes admit only the edge. Docker does not start without the
          firewall. The mail server's certificate is verified.
        - An image could pass as clean if the scanner had no database.
    release_date: '2026-12-29'
  0.4.0:
    changes:
      breaking_changes:
        - A release with data waits for a recovery point, which runs ``before_backup``.
          A restore stops the applications, unless ``restore_online`` is set.
        - A stale checkout needs ``--overwrite``. Rollouts remove unused images, unless
          ``registry_clean`` is false.
        - A required release test fails for a broken page that visitors use. ``doctor``
          fails for an untrusted proxy or a wrong AAAA record.
      bugfixes:
        - A restart of the Redis queue dropped transactions and scripts, and could
          put writes into another application's database.
        - A change of the Redis master could lose acknowledged writes.
        - A refused key counted as a missing repository, so an older backup could
          be restored silently.
        - After a clock was ahead, a restore of PostgreSQL could end early without
          an error, and backups left out objects.
      minor_changes:
        - '``corrente`` can ``move`` and ``recover`` a server, ``update`` images,
          ``rename`` an application, and ``rollback --with-data``.'
        - '``stateful`` runs any image with data, such as MariaDB or RabbitMQ, with
          consistent backups.'
        - MinIO runs on one host, PostgreSQL takes extensions by name, and the edge
          can run behind Cloudflare.
        - Hosts can run Debian 12 or Ubuntu. They build the images if the controller
          has no Docker, or another architecture.
      release_summary: Changes that would separate an application from its data are
        refused. Redis restarts once. See ``docs/guides/upgrade.md``.
      security_fixes:
        - Copies with unmasked data could reach the servers in ``copies.outgoing``.
          They now need ``copies.outgoing_unmasked``.
        - '``images_update`` and ``--rebuild`` did not pull base images, and so lacked
          their security fixes.'
        - During a reload of the edge, a request could be checked with another application's
          firewall rules.
    release_date: '2027-01-03'
  0.5.0:
    changes:
      breaking_changes:
        - The example's roles are presets of ``platform_apps``, and a restore stops
          them. The database and edge roles have lost task files such as ``drain``.
        - The output of ``deploy``, ``plan`` and ``doctor`` has changed. Scripts should
          use ``--json``.
        - '``corrente status`` fails for routes that answer with a server error.'
        - '``corrente update`` is refused while other changes are not deployed. After
          a failed rollout it needs a newer version or ``--retry``.'
      bugfixes:
        - After an interrupted ``minio_grow``, ``corrente recover`` replaced the live
          data of the other stores.
        - A rebuild could delete data that was set aside, and the copies that ``db
          import`` had saved.
        - A rollback with data deleted Redis keys before it knew that the restored
          ones fit.
        - A release that crashed late could take down two members of a cluster.
      minor_changes:
        - '``corrente grow`` takes one host to three while it serves. Backups, the
          registry and the lock have standbys.'
        - '``corrente add`` adds a data service, ``db tunnel`` connects a desktop
          client, and ``remove`` takes the platform off its hosts.'
        - Applications can have their own alerts, dashboards, smoke tests and hooks.
          Routes can be hidden, or limited to some networks.
        - A restore checks its backup before it stops anything. After a boot, an application
          waits up to 5 minutes for its data services.
      release_summary: With three hosts, any one may be off. The edge restarts once.
        See ``docs/guides/upgrade.md``.
      security_fixes:
        - Viewers and deployers could write to Redis and call private applications
          from their shells.
        - '``corrente secrets set`` gave the backup bucket''s key to a project''s
          only application. Replace the key if ``SECRET_MISPLACED`` is reported.'
        - Release tests, previews and drills could get production secrets, and show
          credentials in their logs.
        - '``import compose`` published debugpy, CouchDB, InfluxDB, Qdrant, CockroachDB
          and Oracle. Check ``tcp_ports`` and ``routes`` of earlier imports.'
        - Terminal escapes and workflow commands in logs, commits and requests are
          printed as text.
    release_date: '2027-01-04'
  0.6.0:
    changes:
      breaking_changes:
        - A run fails if it leaves an application stopped, or with two releases. Run
          the command that it prints.
        - Another clone or a CI job needs ``--overwrite`` to deploy a release that
          was rolled back.
      bugfixes:
        - The stores of a recovery point could be several seconds apart, and the undo
          of a restore lacked the last second's writes.
        - A rollback with data could return to a point after the first attempt at
          a release.
        - A run that had lost its lock went on beside the one that had taken it.
        - A job or worker that was moved off a stopped host ran there again when the
          host returned.
      minor_changes:
        - '``corrente restore --app`` and ``recover --together`` restore all stores
          to the same time. For that, applications with several stores are paused
          briefly every 15 minutes.'
        - '``corrente recover --store neo4j`` restores the graph on another host.
          ``db dump`` and ``db import`` work for Neo4j Community.'
        - A ``singleton`` worker or job never runs twice.
        - The alert ``ReleaseWorse`` reports a release that fails in the ten minutes
          after its rollout.
      release_summary: A deployment, rollback or restore ends in a known state after
        any history, and rollouts on several hosts take less than half the time. See
        ``docs/guides/upgrade.md``.
      security_fixes:
        - Secrets are hidden in the output of builds and certbot. A new vault is never
          encrypted with the lab's password.
    release_date: '2027-01-05'
