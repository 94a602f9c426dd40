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
        - The example's images are built from ``apps/``. Its pipeline refuses an ambiguous
          file, and names the option to set. An empty CSV cell is NULL.
        - The upgrade restarts the edge, Redis, PostgreSQL and the applications. Failed
          requests fail a run (``probe_budget``).
        - '``site.yml``, ``certificates.yml``, ``maintenance.yml`` and ``status.yml``
          refuse ``-e tier=``. ``status.yml`` and ``restore.yml`` refuse ``--limit``.'
      bugfixes:
        - A member started with empty data if its disk was not mounted. A new host
          could become the Redis master.
        - A restore of MongoDB dropped collections named ``restored.*``. Drop any
          that an interrupted restore has left.
        - Backups lacked the metadata of S3 objects, could have gaps, and the escrow
          could lack the CA.
        - Patroni 4.0.7 could stop a healthy primary. Build PostgreSQL's image again.
        - The GitHub workflows could deploy every push to production. Update them.
      known_issues:
        - PostgreSQL reports a commit as successful, with a warning, if it is cancelled
          while it waits for a replica. A failover can lose it.
      major_changes:
        - Every change is a rollout, with a plan, health gates, a canary and an automatic
          rollback.
        - Monitoring, self-healing, central logs, certificate renewal, a web application
          firewall and image scans are new.
        - PostgreSQL, MongoDB and Neo4j are new, as are encrypted backups, restore
          drills, release tests and previews.
        - The command ``corrente`` creates and operates a project. ``platform_apps``
          runs any image on hosts or Kubernetes.
      release_summary: The platform runs your own applications and their data services,
        and updates them without failed requests. See ``docs/guides/upgrade.md``.
        There is no version 0.2.0.
      security_fixes:
        - A compromised backup host could have true snapshots pruned, or make a restore
          write outside its directory.
        - An image could pass as clean if the scanner had no database.
        - Pods with routes admit only the edge. Docker does not start without the
          firewall. The mail server's certificate is verified.
        - '``--diff`` showed the log store''s TLS keys and Prometheus'' password.
          If you have kept such output, rotate the CA and that password.'
        - '``redis:8.0`` lacks the fix of CVE-2026-81934. Use 8.2.'
    release_date: '2026-12-29'
  0.4.0:
    changes:
      breaking_changes:
        - A release with data waits for a recovery point, which runs ``before_backup``.
          A restore stops the applications, unless ``restore_online`` is set.
        - A required release test fails for a broken page that visitors use. ``doctor``
          fails for an untrusted proxy or a wrong AAAA record.
        - A stale checkout needs ``--overwrite``. Rollouts remove unused images, unless
          ``registry_clean`` is false.
      bugfixes:
        - A change of the Redis master could lose acknowledged writes.
        - A refused key counted as a missing repository, so an older backup could
          be restored silently.
        - A restart of the Redis queue dropped transactions and scripts, and could
          put writes into another application's database.
        - After a clock was ahead, a restore of PostgreSQL could end early without
          an error, and backups left out objects.
      minor_changes:
        - Hosts can run Debian 12 or Ubuntu. They build the images if the controller
          has no Docker, or another architecture.
        - MinIO runs on one host, PostgreSQL takes extensions by name, and the edge
          can run behind Cloudflare.
        - '``corrente`` can ``move`` and ``recover`` a server, ``update`` images,
          ``rename`` an application, and ``rollback --with-data``.'
        - '``stateful`` runs any image with data, such as MariaDB or RabbitMQ, with
          consistent backups.'
      release_summary: Changes that would separate an application from its data are
        refused. Redis restarts once. See ``docs/guides/upgrade.md``.
      security_fixes:
        - Copies with unmasked data could reach the servers in ``copies.outgoing``.
          They now need ``copies.outgoing_unmasked``.
        - During a reload of the edge, a request could be checked with another application's
          firewall rules.
        - '``images_update`` and ``--rebuild`` did not pull base images, and so lacked
          their security fixes.'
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
        - A rebuild could delete data that was set aside, and the copies that ``db
          import`` had saved.
        - A release that crashed late could take down two members of a cluster.
        - A rollback with data deleted Redis keys before it knew that the restored
          ones fit.
        - After an interrupted ``minio_grow``, ``corrente recover`` replaced the live
          data of the other stores.
      minor_changes:
        - A restore checks its backup before it stops anything. After a boot, an application
          waits up to 5 minutes for its data services.
        - Applications can have their own alerts, dashboards, smoke tests and hooks.
          Routes can be hidden, or limited to some networks.
        - '``corrente add`` adds a data service, ``db tunnel`` connects a desktop
          client, and ``remove`` takes the platform off its hosts.'
        - '``corrente grow`` takes one host to three while it serves. Backups, the
          registry and the lock have standbys.'
      release_summary: With three hosts, any one may be off. The edge restarts once.
        See ``docs/guides/upgrade.md``.
      security_fixes:
        - Release tests, previews and drills could get production secrets, and show
          credentials in their logs.
        - Terminal escapes and workflow commands in logs, commits and requests are
          printed as text.
        - Viewers and deployers could write to Redis and call private applications
          from their shells.
        - '``corrente secrets set`` gave the backup bucket''s key to a project''s
          only application. Replace the key if ``SECRET_MISPLACED`` is reported.'
        - '``import compose`` published debugpy, CouchDB, InfluxDB, Qdrant, CockroachDB
          and Oracle. Check ``tcp_ports`` and ``routes`` of earlier imports.'
    release_date: '2027-01-04'
  0.6.0:
    changes:
      breaking_changes:
        - A run fails if it leaves an application stopped, or with two releases. Run
          the command that it prints.
        - Another clone or a CI job needs ``--overwrite`` to deploy a release that
          was rolled back.
      bugfixes:
        - A job or worker that was moved off a stopped host ran there again when the
          host returned.
        - A rollback with data could return to a point after the first attempt at
          a release.
        - A run that had lost its lock went on beside the one that had taken it.
        - The stores of a recovery point could be several seconds apart, and the undo
          of a restore lacked the last second's writes.
      minor_changes:
        - A ``singleton`` worker or job never runs twice.
        - The alert ``ReleaseWorse`` reports a release that fails in the ten minutes
          after its rollout.
        - '``corrente recover --store neo4j`` restores the graph on another host.
          ``db dump`` and ``db import`` work for Neo4j Community.'
        - '``corrente restore --app`` and ``recover --together`` restore all stores
          to the same time. For that, applications with several stores are paused
          briefly every 15 minutes.'
      release_summary: A deployment, rollback or restore ends in a known state after
        any history, and rollouts on several hosts take less than half the time. See
        ``docs/guides/upgrade.md``.
      security_fixes:
        - Secrets are hidden in the output of builds and certbot. A new vault is never
          encrypted with the lab's password.
    release_date: '2027-01-05'
  0.7.0:
    changes:
      breaking_changes:
        - 'A PostgreSQL outside the platform needs the option ``ca`` in ``uses``,
          and a volume of an application with several hosts needs ``per_host: true``.
          The errors name the other ways.'
        - A ``before_deploy`` command does not run for a commit that leaves its image
          as it is. Applications with the same ``order`` change together, so give
          a higher one to an application that has to wait for another.
        - A drill fails if a web application fails on the restored data. Name what
          its copy needs in ``copies``.
        - A release stops if its recovery point cannot be made. Fix the backups, or
          give ``--skip-recovery-point``. Remove a short ``rollout_recovery_point_seconds``.
        - A release that corrente 0.5.0 or older starts after the upgrade is no longer
          added to the record of what should run. Upgrade all teammates together.
        - A release that removes a common page is rolled back. Add the ``changed_pages``
          line that it prints. List paths that a rollout must not request in ``test_release.exclude``.
        - A store or volume with known data no longer starts empty. Run the printed
          recovery, or give ``--leave-data``.
        - Buckets that the inventory does not name are backed up and restored. To
          leave one out, list it in ``minio_buckets`` and not in ``backup_buckets``.
        - Builds leave out ``.env`` files, dumps and keys that Git ignores. Copy them
          by name if needed. A checkout without its LFS files or submodules is refused.
        - CI jobs are refused if they lack a newer deployed commit, or deployed changes
          that were not committed. Push those changes. The playbook ``certificates``
          and AWX's ``update`` need an inventory that is deployed.
        - Deleting the entry of a database or MinIO user removes that user, and keeps
          its data. ``awx.yml`` deletes only the users of its own inventory.
        - Each new project and environment gets its own vault password. Scripts that
          need a fixed path set ``PLATFORM_VAULT_PASSWORD_FILE``. To separate existing
          ones, run ``ansible-vault rekey --new-vault-password-file``, and name that
          file in ``tools/vault-password``.
        - In a tier's ``update.refused``, the wording ``KEY with a`` no longer matches.
          Word the difference as the plan does.
        - PostgreSQL's backups fail while it has a custom tablespace, since they could
          not be restored. Move its contents to ``pg_default``, and drop it.
        - Previews include an application's frontends, so scripts read ``urls`` in
          place of ``url``. Remove previews with ``--`` in their names before you
          upgrade.
        - Removing an application needs a confirmation, ``--remove NAME`` or ``remove_apps``.
          To move one from the edge to a Gateway under its own name, accept ``KUBERNETES_LEAVES_EDGE``.
        - Settings that give a wrong result are errors instead of warnings. So are
          a public application's placeholder keys and debuggers. Run ``corrente doctor``,
          which prints each fix. Rollbacks and restores are not refused.
        - 'The defaults are now ``platform_security_profile: standard``, ``platform_ssh_tunnel:
          true`` and ``redis_separate_databases: true``. ``platform_canary_requests``
          is 20 also if you set a wait, so set it to 0 for the full waits. On a running
          platform, a run stops before any change and prints the lines that keep its
          values. A recovery on empty hosts with Redis needs ``redis_separate_databases``
          in the inventory.'
        - The lookup ``catalog`` is private. Give ``rollout_members`` the names of
          groups, and call ``rollout_plan`` without ``catalog``.
        - The lookup ``state`` gives only ``pki``, ``reports`` and ``verified_backup``.
        - The program of an earlier version on the backup host no longer gets requests
          in its own form. To upgrade from 0.3.0 or older, add ``--skip-recovery-point``
          to the first deployment, and run ``backup_host.yml`` before a release test.
          A restore before that deployment may stop at its check, and then prints
          how to go on.
        - The result of the module ``release`` no longer has ``drains``, ``undrains``,
          ``trials``, ``migrates`` and ``settles``. Remove them from your own tasks.
        - Unrelated applications that use Redis or Neo4j must set ``channels`` or
          ``graph`` in ``uses``.
        - '``corrente maintenance`` no longer applies other changes of the inventory.
          Run ``corrente deploy`` for those.'
        - '``db import`` stops the database''s applications, shows the maintenance
          page, and starts them afterwards.'
        - '``env import`` encrypts all values that are not plainly harmless, unless
          ``--plain`` names them. It expands ``$NAME``, so put literal values into
          single quotes.'
        - '``import compose`` builds no images, and keeps one container of a service
          unless it has visitors and no volume.'
        - '``status`` and ``doctor`` fail for a failed or overdue backup, a failed
          drill, a certificate that cannot be renewed, and a host that is off. Run
          the command that they print. Their JSON has these under ``problems``.'
      bugfixes:
        - A ``singleton`` job did not run after a move to another host.
        - A clock that stayed ahead made pruning delete the older snapshots after
          two days.
        - A new clone of this repository writes the CA and the reports into ``inventories/prod/.platform/``,
          as other projects do. A clone that has ``pki/`` or ``reports/`` beside its
          hosts keeps them there. Change the paths in CI jobs that collect the reports
          of a new clone.
        - A recovery point was reported as made although no repository had it.
        - A restore of MongoDB to a time after a rename or ``$out`` lost indexes,
          or left empty collections. Existing backups now restore correctly.
        - A restore of one database left TimescaleDB's hypertables unable to take
          rows. Changed tags of S3 objects were not backed up.
        - A shorter ``tls_leaf_days`` or ``tls_reserve_days`` restarted all members
          of Neo4j at once.
        - An empty Redis queue could start while the server with the data was stopped,
          and erase that data.
        - The backups' checks of MinIO and of a drill's containers went through a
          proxy from the environment.
        - Writes during ``db import`` were lost, also for its undo.
        - '``remove --delete-data`` deleted your own files in ``/etc/platform-*``
          and ``/usr/local``.'
      major_changes:
        - A release is rolled back for pages that turn to 4xx, dead redirects, and
          lost scripts or styles. Common pages are requested before a visitor reaches
          it.
        - Daily work is quicker. An unchanged image is no release, independent applications
          are updated at the same time, a rollback waits only for readiness, and the
          maintenance page is a switch. A new application or host name needs no run
          of the roles. After a restore, the site opens before workers and jobs start.
      minor_changes:
        - An entry with ``extends`` takes the image, variables and data services of
          another. A job can have a ``time_zone``.
        - Files that an application writes outside its volumes are kept for 14 days,
          and move into a volume that you add.
        - Public certificates are renewed when their issuer advises it (ARI), or with
          a third of their lifetime left.
        - The controller can have Python 3.15, with ``ansible-core>=2.22,<2.23`` in
          the project's ``tools/requirements.txt``.
        - The first run under the lock stores the format on each host and in the project.
          A later version's format is refused before any change.
        - '``corrente env set`` and ``env unset`` edit variables, ``run JOB`` runs
          a job now, and ``import compose`` merges several files.'
      release_summary: Dangerous settings are refused, and a release is rolled back
        if its visitors get something worse. Read ``docs/guides/upgrade.md`` before
        you upgrade.
      removed_features:
        - 'Only the plugins in ``docs/reference/public.md`` keep their names. These
          others are private or gone, and no guide used them: the modules ``address_test``,
          ``alert_silence``, ``alert_test``, ``app_command``, ``app_copy``, ``ca_rotation``,
          ``certificate_renewal``, ``cleanup``, ``container_test``, ``converged``,
          ``desired_state``, ``diagnostics``, ``edge_exclusions``, ``former_address``,
          ``host_*``, ``image_*``, ``journal``, ``kubernetes_release``, ``lab_hosts``,
          ``leaf_certificates``, ``make_missing``, ``minio_drive``, ``packages``,
          ``postgresql_image``, ``postgresql_upgrade``, ``preflight``, ``private_ca``,
          ``probe_program``, ``project``, ``recovery_point``, ``registry_images``,
          ``release_images``, ``removal``, ``restore_run``, ``rollout_*``, ``secret_rotation``,
          ``state``, ``state_copy``, ``status``, ``tls_issuer``, ``validate`` and
          ``vault_file``; the callback ``executions``; all other filters and lookups;
          and the terms of ``hosts`` but ``registry``. Run the playbook that does
          the task.'
        - The application names ``logsearch``, ``tracestore`` and ``volume_backup``.
          Run ``corrente rename`` before you upgrade.
        - The module ``alert_mail``, the lookup ``fast_path``, and the filters ``app_leftovers``,
          ``option_problems`` and ``rollback_set``. ``ansible.posix`` is no longer
          installed with the collection.
        - The options ``rollback_tier``, ``backup_tier`` and ``stop_tier``. Give ``tier``,
          update the project's workflows, and run ``awx.yml``.
        - '``corrente grow`` no longer removes the settings that ``init`` wrote before
          0.5.0. Afterwards, remove ``probe_address``, ``prometheus_uptime_address``,
          and what ``SETTING_SUPERSEDED`` names.'
        - '``host_operators``, ``platform_alert_url``, a finding''s key ``mend``,
          and the link ``apps``. Use ``platform_people``, a channel with ``rollouts:
          true``, ``fix``, and ``examples/pipeline/source``.'
        - '``platform_alert_routing: false``. Remove that line. If routing was off,
          Prometheus and Alertmanager restart once, and several Alertmanagers join
          each other on port 9094. ``true`` is still accepted.'
        - '``platform_derive_settings: false``. Remove that line, and add those that
          the first run prints. ``true`` is still accepted. A tier with one member
          needs no accepted risk, and an edge needs no ``platform_vip``.'
        - '``platform_postgresql: false``. The group ``postgresql`` always gets PostgreSQL,
          so rename one that has your own servers. Until then, the upgrade is refused.
          ``true`` is still accepted.'
        - ansible-core 2.21.0 to 2.21.5, which mix up the facts of hosts. Install
          2.21.6 or newer. ``neo4j_gate`` with ``outbox`` needs pymongo 4.13.
      security_fixes:
        - A hashed file of another release was sent to visitors whom the application
          refused.
        - Builds could put ignored ``.env`` files, dumps and keys into images. Run
          ``corrente deploy --rebuild``.
        - Excluding the rule 949110 turned off all blocking by the Core Rule Set,
          and is refused. Exclude the rules that ``corrente blocked`` names.
        - The edge hides ``metrics`` and ``hidden`` routes in all spellings, such
          as ``/METRICS`` and ``/metrics;a``. For such an application, a path with
          the segment ``..`` gets 404.
        - With ansible-core 2.21, a failed rollout could show the output of a command
          with ``no_log``.
        - '``env import`` and ``import compose`` left some secrets as plain text,
          and kept placeholders and passwords from Git. Check earlier imports, and
          change those secrets.'
    fragments:
      - 0.7.0.yml
      - direct-backup-requests.yml
      - engine.yml
      - one-mode.yml
      - stored-format.yml
    release_date: '2027-01-10'
