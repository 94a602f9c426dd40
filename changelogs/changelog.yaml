---
ancestor: null
releases:
  0.1.0:
    changes:
      release_summary: 'The first slice of the platform: one command takes fresh Debian
        hosts to MinIO, Redis with Sentinel, the API, the workers, the scheduler and
        the Nginx edge behind a virtual IP, all over TLS with a private CA. A second
        run changes nothing.'
    fragments:
      - 0.1.0.yml
    modules:
      - description: Write all configuration files of a role in one execution.
        name: files
        namespace: ''
      - description: Issue the leaf certificates of a host that are due.
        name: leaf_certificates
        namespace: ''
      - description: Buckets, policies and users of a MinIO cluster.
        name: minio_settings
        namespace: ''
      - description: Tell what only the host knows, before anything is changed on
          it.
        name: preflight
        namespace: ''
      - description: Make sure that a registry holds images by digest.
        name: registry_images
        namespace: ''
      - description: Stage, activate or revert the release of a member.
        name: release
        namespace: ''
      - description: Check an inventory and report all findings at once.
        name: validate
        namespace: ''
    objects:
      role:
        - description: Run a member of the API.
          name: api
          namespace: null
        - description: Install and configure the Docker engine.
          name: docker
          namespace: null
        - description: Run a member of the edge.
          name: edge
          namespace: null
        - description: Prepare a Linux host for the platform.
          name: host
          namespace: null
        - description: Run a node of MinIO.
          name: minio
          namespace: null
        - description: Variables that all roles of the platform share.
          name: platform
          namespace: null
        - description: Run a member of Redis.
          name: redis
          namespace: null
        - description: Run the platform's image registry and fill it.
          name: registry
          namespace: null
        - description: Run a member of the pipeline's scheduler.
          name: scheduler
          namespace: null
        - description: Run the platform's private CA and issue its certificates.
          name: tls
          namespace: null
        - description: Run a member of the pipeline's workers.
          name: worker
          namespace: null
    plugins:
      callback:
        - description: Count module executions by role and host.
          name: executions
          namespace: null
      filter:
        - description: Addresses of inventory hosts.
          name: addresses
          namespace: null
        - description: A line of an htpasswd file, hashed with bcrypt.
          name: htpasswd_entry
          namespace: null
        - description: Whether an address lies in one of some networks.
          name: in_networks
          namespace: null
        - description: The private key of a PEM text, decrypted.
          name: pem_private_key
          namespace: null
      lookup:
        - description: Names of the secrets that the roles require.
          name: secret_names
          namespace: null
    release_date: '2026-11-22'
  0.3.0:
    changes:
      breaking_changes:
        - Hosts must run Debian 13. Ubuntu is not supported. A host in no tier is
          managed only if it is in the group ``platform``.
        - If your version is older than 0.1.0, ``tier_states`` is removed, ``rollout_restart``
          is now ``platform_restart``, and ``edge_max_body_mib`` is 1 instead of 8.
          Update the edge before you add a host to it. In a CSV file, ``#`` is text
          unless ``comment`` is set.
        - If your version is older than 0.1.0, a custom MinIO policy for the pipeline
          needs ``s3:DeleteObject`` on bronze, and ``api`` in a custom ``redis_acl``
          needs ``+wait``.
        - The first ``site.yml`` restarts the edge, Redis, PostgreSQL and the applications.
          From ``b96ef1f`` it also restarts Neo4j. Run it before any other playbook
          that changes hosts.
        - The images of the example's API and pipeline are built with ``apps/`` as
          the context. The example inventories turn on monitoring and the web application
          firewall, which needs a new build of the frontend.
        - applications - GET and HEAD requests share connections. Set ``retry`` to
          ``false`` for a server that has one thread and keeps connections open.
        - applications - the files in an image's ``VOLUME`` are kept between releases.
          A program that locks them needs the strategy ``stop_first``.
        - applications - the names ``healer``, ``healing``, ``logstore`` and ``shipper``
          are reserved.
        - applications - unquoted values such as ``yes`` and ``1.10`` arrive as written.
          A command with ``$NAME`` outside quotes is refused.
        - backup - volumes are backed up unless they have ``backup`` set to ``false``,
          so check the free space. Monthly and yearly snapshots are kept for up to
          three years, unless ``backup_keep.weekly_days`` is set.
        - pipeline - an ambiguous file is refused, and the message names the option
          to set. An empty CSV cell is NULL even if ``nullstr`` is set. The first
          run builds all tables again. See ``apps/pipeline/READING.md``.
        - playbooks - ``site.yml``, ``certificates.yml``, ``maintenance.yml`` and
          ``status.yml`` refuse ``-e tier=``. ``status.yml`` and ``restore.yml`` refuse
          ``--limit``. Playbooks that are only imported are in ``playbooks/internal``.
          Task names and messages have changed; codes and keys have not.
        - redis_gate - a custom ``sentinel_username`` needs ``+sentinel|sentinels``.
      bugfixes:
        - A member no longer starts with empty data if its disk is not mounted. A
          new host no longer takes the virtual address or becomes Redis' master.
        - AWX - blank survey answers are accepted, text answers stay text, and a job
          after a run from the shell restarts nothing. Run ``awx.yml`` again.
        - Alerts reach strict mail servers, and ntfy accepts those with long summaries.
        - GitHub workflows - without required reviewers, every push went to production,
          and an old run could undo a newer one or a rollback. Existing projects must
          update their workflows, see ``docs/guides/github-actions.md``.
        - Kubernetes - a mistyped Gateway no longer removes an application from its
          hosts.
        - The audit and the image scan no longer write into the inventory, which stopped
          later playbooks. A missing or empty inventory is an error.
        - applications - a second ``platform_apps`` block no longer removes the applications
          of the first. Dollar signs and quotes in values arrive unchanged.
        - backup - MinIO's objects keep their tags, headers and metadata, and one
          unusual object no longer stops a backup. The first backup reads all objects
          again.
        - backup - Redis restores handle more than 1 GiB, function libraries and expiring
          keys. MongoDB restores handle long names, time series and views, and no
          longer drop collections named ``restored.*``. Drop any that an interrupted
          restore has left.
        - backup - a long backup or restore no longer leaves a gap in the log of PostgreSQL
          or MongoDB. A drill no longer passes if the restore of PostgreSQL would
          fail.
        - backup - the escrow silently lacked the CA if the controller's ``tar`` failed
          or was not GNU's. ``site.yml`` writes a new one.
        - edge - a large download could exhaust nginx's memory with the web application
          firewall. Large headers, pausing clients and health checks with a PROXY
          header work.
        - logstore - lines were lost while the store's disk was full, and waiting
          lines were sent slowly.
        - pipeline - an idle worker could ignore SIGTERM and take further jobs until
          it was killed.
        - pipeline - notes, footers and repeated headers are no longer loaded as rows,
          and late values are no longer rounded. Without ``locale``, a column of numbers
          with a few words loads as text with a warning.
        - postgresql - Patroni 4.0.7 could stop a healthy primary when etcd changed
          its leader. Build the image again to get 4.1.5.
        - postgresql - a primary that is lost during a bulk load is replaced, connections
          to a lost host no longer hang, and prepared statements work after a migration
          by ``before_deploy``.
        - rollout - a run in which requests fail unannounced no longer reports success.
          ``--limit`` updates only the named hosts, and keeps the escrow's records
          of the others.
        - tls - a controller without the CA no longer creates another one for running
          members. A change of ``tls_acme_directory`` orders a new certificate.
      deprecated_features:
        - The roles ``api``, ``worker``, ``scheduler`` and ``applier`` get only fixes.
          They keep working, and have no removal date. New inventories use ``examples/pipeline/apps.yml``.
      known_issues:
        - Neo4j Enterprise, jobs on an AWX server, the workflows on GitHub and Grafana
          have not been run for real. See ``docs/reference/testing.md``.
        - postgresql - a commit that is cancelled while it waits for a replica is
          reported as successful with a warning, and a failover can lose it.
      major_changes:
        - Databases, buckets and volumes get encrypted, append-only backups, with
          a copy in S3, a monthly restore drill and disaster recovery.
        - Every change is a rollout. ``site.yml`` shows a plan, updates members through
          health gates and a canary, rolls back a bad release, and reports what clients
          saw. An interrupted run can be run again.
        - PostgreSQL has automatic failover, point-in-time restore and major upgrades.
          MongoDB runs as a replica set, and applications can write to Neo4j.
        - Prometheus and Alertmanager monitor the platform. ``platform_observability``
          adds an on-call rotation, uptime objectives, self-healing, dashboards, central
          logs and traces.
        - The Python package ``corrente`` brings the command of that name, the collection
          and Ansible. ``init`` writes a project for one host or more, with workflows
          for GitHub Actions.
        - The hosts renew all certificates themselves, including public and wildcard
          ones. ``ca_rotation.yml`` replaces the private CA.
        - '``platform_apps`` runs any container image as a web application, worker
          or scheduled job, on hosts or on Kubernetes. Every tier is optional, and
          ``platform_extra_tiers`` adds your own.'
        - '``platform_security_profile`` turns on a web application firewall, host
          hardening and, with ``strict``, bans. ``platform_people`` manages access,
          and ``image_scan_gate`` refuses vulnerable or unsigned images.'
        - '``test_release.yml`` tests a release and its migration on a copy of the
          newest backup. ``preview.yml`` runs an image on a masked copy.'
      minor_changes:
        - Default memory limits follow ``platform_host_memory_mib``. An application
          with PostgreSQL and Redis fits in 2 GiB, and ``platform_small_monitoring``
          gives such a host alerts.
        - Kubernetes - applications scale by CPU, or by queue length with KEDA. The
          edge follows host names while nodes are replaced.
        - New playbooks reboot and upgrade hosts, remove a host, rebuild a cluster,
          rotate secrets, import a dump, audit hosts and test alert channels. See
          ``docs/reference/playbooks/README.md``.
        - Secrets can be stored with SOPS. ``minio_replication``, ``redis_modules``,
          ``docker_credential_helpers`` and ``docker_engine`` are new.
        - The manual has a runbook for each alert, and a page for each playbook.
        - With ``platform_ssh_tunnel`` the controller needs only SSH. With ``platform_state_hosts``
          it needs no lasting directory.
        - '``awx.yml`` creates job templates, surveys, schedules and a deployment
          workflow in AWX.'
        - applications - can be built from a directory (``build``), call each other,
          use managed services, and have their own Redis database. A ``probe`` can
          expect content.
        - backup - restores check free space first, and damage stops only the restore
          of the damaged part. A whole PostgreSQL cluster is restored physically,
          which restarts its members. A drill also starts the web applications.
        - edge - a change of routes, limits or firewall rules is a reload, not a restart.
          The edge can run behind a load balancer.
        - edge - has redirects, logins, wildcard names, sticky sessions, maintenance
          and error pages, gRPC, TCP ports and IPv6. Pages keep their hashed scripts
          and style sheets during a rollout.
        - mongodb - the default election and heartbeat timeouts are halved, so writes
          resume sooner after the primary is lost.
        - pipeline - reads workbooks, detects encodings, titles and footers, and has
          the options ``locale``, ``header_rows`` and ``skip_footer``. ``python3 -m
          pipeline preview`` shows how a file is read.
        - rollout - skips unchanged hosts and tiers, updates applications in parallel,
          and ends an application's gate and canary once they have enough requests.
          An application on one host also gets a canary.
        - rollout - the plan refuses unsupported versions of Redis, MongoDB and Neo4j.
          The report separates earlier, announced and unannounced failures.
        - validate - findings name the file and line. Addresses may be DNS names,
          and sizes may have all usual spellings.
      release_summary: The platform runs your own applications and their data services,
        and updates them without failed requests. Read ``docs/guides/upgrade.md``
        before you upgrade. This entry includes the changes of the commits ``b96ef1f``
        and ``4380a3c6``, which were released under the number 0.1.0. There is no
        version 0.2.0.
      security_fixes:
        - Kubernetes - pods with routes admit only the edge, by mutual TLS. New load
          balancers are internal by default, ``metrics`` no longer opens the application's
          port, and routes attach only to a Gateway's HTTPS listeners.
        - Notifications verify the mail server's certificate (``rollout_smtp_ca_file``),
          and escape text for Slack.
        - Secrets are validated under other names too, and are removed from the log
          lines of a failed start.
        - The default Redis image is ``redis:8.2``, because ``redis:8.0`` lacks the
          fix of CVE-2026-81934. Run ``images.yml`` and ``site.yml``.
        - '``--diff`` showed the TLS keys of the log store and its shippers, and Prometheus''
          password in Grafana''s data source. If you have kept such output, rotate
          the CA and that password.'
        - backup - a compromised backup host cannot have true snapshots pruned, or
          make a restore write outside its directory. Temporary servers require a
          password.
        - example - the API reads a body only after authentication, and closes a WebSocket
          when its login expires. A worker cannot remove old object versions from
          a new ``bronze`` bucket, and a job cannot name callbacks.
        - host - Docker does not start if the firewall has failed to load. The firewall
          limits the connections of one address. A run fails if sshd ignores the ban
          on root and password logins.
        - image_scan - an image could pass as clean if the scanner had not read a
          database. It is now refused.
    fragments:
      - 0.3.0.yml
      - 47-worker-sigterm.yml
    modules:
      - description: Send a plain text e\-mail through a verified server.
        name: alert_mail
        namespace: ''
      - description: Send a test alert through each channel.
        name: alert_test
        namespace: ''
      - description: Run the before\_deploy command of an application's release.
        name: app_command
        namespace: ''
      - description: Run an application on a copy of its data.
        name: app_copy
        namespace: ''
      - description: Whether the member of an application on this host runs and takes
          requests.
        name: app_gate
        namespace: ''
      - description: Take the replacement of the private CA a phase on.
        name: ca_rotation
        namespace: ''
      - description: Give a host what it needs to renew its certificates, and renew
          those that are due.
        name: certificate_renewal
        namespace: ''
      - description: Whether a tier's containers on this host are what they should
          be, and stay so.
        name: container_gate
        namespace: ''
      - description: Record what a successful run has left on a host.
        name: converged
        namespace: ''
      - description: Collect what tells why a member failed.
        name: diagnostics
        namespace: ''
      - description: Propose exclusions of the web application firewall from the edge's
          log.
        name: edge_exclusions
        namespace: ''
      - description: Audit a host with Lynis, ssh\-audit and OpenSSL, or check what
          it can reach.
        name: host_audit
        namespace: ''
      - description: Create the accounts of people, and disable those of people who
          were removed.
        name: host_people
        namespace: ''
      - description: Tell what work a host waits for, and do it.
        name: host_work
        namespace: ''
      - description: Gate of an HTTP service, asking whether a member may go or is
          back.
        name: http_gate
        namespace: ''
      - description: Record the digests of an inventory's images.
        name: image_lock
        namespace: ''
      - description: Write SBOMs of images, and check their vulnerabilities and signatures.
        name: image_scan
        namespace: ''
      - description: Gate of an application on Kubernetes.
        name: kubernetes_gate
        namespace: ''
      - description: Deploy a release of an application to a Kubernetes cluster.
        name: kubernetes_release
        namespace: ''
      - description: Whether a node of a MinIO cluster may go, or is back.
        name: minio_gate
        namespace: ''
      - description: Whether a member of a MongoDB replica set may go, is back, or
          the set is healthy.
        name: mongodb_gate
        namespace: ''
      - description: Have another member of a MongoDB replica set be the primary.
        name: mongodb_step_down
        namespace: ''
      - description: Gate of Neo4j, a Community server, Community members kept equal
          by an outbox, or an Enterprise cluster.
        name: neo4j_gate
        namespace: ''
      - description: Move the primary role and the clients off a member of PostgreSQL.
        name: postgresql_drain
        namespace: ''
      - description: Whether a member of a PostgreSQL cluster may stop, or is back.
        name: postgresql_gate
        namespace: ''
      - description: Configure a PostgreSQL cluster, its users, databases and extensions.
        name: postgresql_settings
        namespace: ''
      - description: Run one step of a major upgrade of PostgreSQL.
        name: postgresql_upgrade
        namespace: ''
      - description: Start or stop the probe.
        name: probe_program
        namespace: ''
      - description: Write a project that uses the platform.
        name: project
        namespace: ''
      - description: Gate of metrics in Prometheus, by member and against the other
          members.
        name: prometheus_gate
        namespace: ''
      - description: Have other members be the masters of Redis replications.
        name: redis_failover
        namespace: ''
      - description: Whether a member of Redis replications may go, or is back.
        name: redis_gate
        namespace: ''
      - description: List the images of the releases on a host.
        name: release_images
        namespace: ''
      - description: Open, plan or close a rollout.
        name: rollout_run
        namespace: ''
      - description: Take one step of a rollout.
        name: rollout_step
        namespace: ''
      - description: Take a change of secrets one step on.
        name: secret_rotation
        namespace: ''
      - description: Keep the controller's state on the hosts.
        name: state
        namespace: ''
      - description: Read or replace a host's copy of the controller's state.
        name: state_copy
        namespace: ''
      - description: Tell what the members on a host are like.
        name: status
        namespace: ''
      - description: Make sure that no server shows a certificate of a CA.
        name: tls_issuer
        namespace: ''
    objects:
      role:
        - description: Run an entry of platform\_apps.
          name: app
          namespace: null
        - description: Run an entry of platform\_apps on Kubernetes.
          name: app_kubernetes
          namespace: null
        - description: Run the applier beside a member of Neo4j.
          name: applier
          namespace: null
        - description: Create the platform's objects in AWX.
          name: awx
          namespace: null
        - description: Back up the platform and keep the backups.
          name: backup
          namespace: null
        - description: Restart containers that stay unhealthy.
          name: healing
          namespace: null
        - description: Check images for known vulnerabilities and for signatures.
          name: image_scan
          namespace: null
        - description: Write a project that uses the platform.
          name: init
          namespace: null
        - description: Search the central logs with VictoriaLogs.
          name: logsearch
          namespace: null
        - description: Keep the logs of all hosts and containers, and an audit trail.
          name: logstore
          namespace: null
        - description: Run a member of PostgreSQL.
          name: postgresql
          namespace: null
        - description: Let the edge reach previews, behind a login.
          name: preview_proxy
          namespace: null
        - description: Measure what users notice while the platform is changed.
          name: probe
          namespace: null
        - description: Run Prometheus and Alertmanager for the platform.
          name: prometheus
          namespace: null
        - description: Run Grafana from your image.
          name: prometheus_grafana
          namespace: null
        - description: Serve the monitoring pages behind one login.
          name: prometheus_portal
          namespace: null
        - description: Keep and show traces with Zipkin.
          name: tracestore
          namespace: null
        - description: Let the backup host read and restore the volumes of applications.
          name: volume_backup
          namespace: null
    plugins:
      callback:
        - description: Say where a rollout is, and how long it will take.
          name: progress
          namespace: null
        - description: Show the plan, changes, errors and the recap.
          name: summary
          namespace: null
      filter:
        - description: Routes, receivers and inhibitions of Alertmanager.
          name: alert_routing
          namespace: null
        - description: Applications that hosts still have and the inventory no longer
            asks for.
          name: app_leftovers
          namespace: null
        - description: The report of an audit.
          name: audit_report
          namespace: null
        - description: The addresses and ports that a host tries in an audit.
          name: audit_targets
          namespace: null
        - description: Tell whether a notification has to be written to AWX.
          name: awx_notification_differs
          namespace: null
        - description: Work out the objects that the role awx creates.
          name: awx_objects
          namespace: null
        - description: The firewall of an edge host behind an external load balancer.
          name: behind_load_balancer
          namespace: null
        - description: Write a text as one value of a Compose file.
          name: compose_text
          namespace: null
        - description: The web application firewall, limits and bans of the edge.
          name: edge_protection
          namespace: null
        - description: The backends and routes of the edge, from the tier descriptors.
          name: edge_routing
          namespace: null
        - description: The files of a release archive of the OWASP Core Rule Set.
          name: edge_rule_set
          namespace: null
        - description: Dashboards for Grafana.
          name: grafana_dashboards
          namespace: null
        - description: The tiers that a host's healer watches.
          name: healing_tiers
          namespace: null
        - description: Leaf certificates of a host.
          name: host_certificates
          namespace: null
        - description: Firewall rules of a host.
          name: host_firewall
          namespace: null
        - description: Resolve a DNS name, once a run.
          name: ipv4
          namespace: null
        - description: Members of a cluster as the gates want them.
          name: members
          namespace: null
        - description: What Prometheus scrapes and checks.
          name: monitoring
          namespace: null
        - description: Choose the host from which each cluster is looked at.
          name: observers
          namespace: null
        - description: Say what is wrong with the options that a playbook was given.
          name: option_problems
          namespace: null
        - description: The accounts that people have in a service.
          name: people_accounts
          namespace: null
        - description: The parameters of PostgreSQL and Patroni for a member of a
            given size.
          name: postgresql_config
          namespace: null
        - description: What the probe asks during a rollout.
          name: probe_plan
          namespace: null
        - description: Find the release set to roll back to.
          name: rollback_set
          namespace: null
        - description: Collect what the members of tiers are.
          name: rollout_members
          namespace: null
        - description: Say who is changed when in a rollout, why, and what speaks
            against it.
          name: rollout_plan
          namespace: null
        - description: Read a size.
          name: size_in_bytes
          namespace: null
        - description: Put members and gates of the platform together into one report.
          name: status_report
          namespace: null
        - description: Certificates that the tiers need.
          name: tier_certificates
          namespace: null
        - description: The requests that measure uptime.
          name: uptime_targets
          namespace: null
        - description: Write a text as one value of a YAML file.
          name: yaml_text
          namespace: null
      lookup:
        - description: An application's settings, or the files of its release.
          name: app
          namespace: null
        - description: The accounts of the applications that use a service.
          name: app_accounts
          namespace: null
        - description: What the platform backs up, and the decisions of a restore.
          name: backups
          namespace: null
        - description: The tiers of the inventory, in the order of a rollout.
          name: catalog
          namespace: null
        - description: What a run of site.yml can leave out.
          name: fast_path
          namespace: null
        - description: The hosts that the platform manages.
          name: hosts
          namespace: null
        - description: Who runs which playbook.
          name: invocation
          namespace: null
        - description: Ask what a rollout does next, and how it has gone.
          name: rollout
          namespace: null
        - description: Where runs write on the controller.
          name: state
          namespace: null
        - description: Which members a playbook takes down.
          name: teardown
          namespace: null
    release_date: '2026-12-29'
  0.4.0:
    changes:
      bugfixes:
        - applications - ``corrente deploy APP`` repeated the failed release of another
          application.
        - applications - a release that got another database, bucket or Redis number,
          or dropped a service, took the rights from the old release while that still
          served.
        - applications - a removed one lost its Redis account while it still served.
          The account now stays with its data.
        - applications - a worker could get its new code before the migration of the
          application with which it shares a build, an image or a database.
        - applications - after a run was killed with two releases running on a host,
          a rollout of a third release replaced one of them without draining it, and
          writes got 503. That slot is now drained first.
        - applications - on a busy host the proxy could pass a held connection to
          Redis while two servers still claimed to be the master. It now closes that
          connection.
        - applications - on a host whose processors were all busy, the proxy beside
          an application took healthy services for dead and closed its connections
          to them. It now has a higher CPU weight than other containers.
        - applications - one with ``files`` or ``secret_files`` was staged again in
          every run, even if nothing had changed.
        - backup - a backup of volumes no longer fails with ``GONE`` if a busy host
          needs over 15 seconds to start its agent.
        - backup - a drill or restore of very large MongoDB documents could fail on
          a busy host with a small cache.
        - backup - a refused key counted as a missing repository, so an older backup
          could be restored silently. Each repository that cannot be listed is now
          named, and fails a drill.
        - backup - after a clock was ahead, a restore of PostgreSQL could end early
          without an error, a snapshot with a future date stayed the newest, and objects
          with a future date were in no backup.
        - backup - pruning no longer stops with ``TOO_MANY`` after a pause, or with
          ``FUTURE``. It removes at most 60 % of the snapshots in one night. ``status``
          shows why it has failed.
        - corrente - ``db dump`` and ``db import`` take PostGIS, forced row security,
          and the dumps of Heroku, RDS and Supabase.
        - corrente - ``deploy`` builds an image of the lock file that was never pushed.
        - corrente - ``env import`` reads ``$$``, names alone, names that begin with
          a digit, and comments in Latin-1.
        - corrente - ``import compose`` keeps databases, ports, links and one-off
          services, and tells servers from clients and from vendors' images.
        - corrente - ``status`` fails for a full disk, a failing backup, stopped pruning
          and an interrupted switch.
        - docker - the engine starts with a ``log-driver`` that does not rotate files,
          such as ``journald``.
        - edge - a hand-over no longer asks nginx for its open connections through
          the host's ``http_proxy``.
        - edge - a new ``platform_vip`` on its only host was refused, so the edge
          could not grow to a second host.
        - edge - a trusted proxy that connects by plain HTTP no longer causes a redirect
          loop.
        - edge - during a reload that changed the applications or the web application
          firewall, a request could fail with 500 or be checked with another application's
          rules.
        - edge - when all members of an application were slow for about five seconds,
          HAProxy marked them down and answered 503. They now stay in the balancer
          for 30 s, and a request waits up to 12 s for a connection. A request that
          is sent to a host in the moment of its loss goes to another member after
          4 s, instead of 2 s.
        - example - a second header row with a single period no longer loads as data.
        - example - the API gave a slow member of Neo4j 7 s for a read, and 2 s for
          a new connection, even when no other member was left. It now has 14 s.
        - image gate - the images of the log search and the trace store counted as
          new in every run, so a new advisory about them stopped all rollouts. ``scan_images.yml``
          left them out.
        - images - MinIO is compiled for another architecture without emulation.
        - images - ``images_update`` and ``--rebuild`` pull the base images and use
          no cache, so they bring security fixes.
        - images - a known tag costs one HEAD request, and a known digest none.
        - images - the logins of ``docker login`` and Docker Desktop are used.
        - init - it names the user that a provider's image wants in place of root,
          and waits for the lock of the package lists.
        - monitoring - The entry page's headline is the worst state on it, and versions
          are tags or those of the servers.
        - monitoring - ``CertificateEnds`` no longer fires in each cycle of a public
          certificate for 45 days.
        - postgresql - a restore onto another processor architecture builds the indexes
          again.
        - probe - it asks every route that is served before or after a rollout, and
          follows one that moves. A report no longer says "Succeeded" if a route was
          not measured.
        - redis - ``FLUSHDB`` no longer drops the indexes of the search module, and
          ``REDIS_SEARCH`` warns where it cannot work.
        - redis - a hand-over of the master within ten seconds of the previous one
          could fail, and lose acknowledged writes. It now waits until each Sentinel
          has seen the former master as a replica.
        - redis - a release with new certificates no longer restarts each Sentinel
          twice, which could stop the rollout.
        - redis - a restart of the queue dropped the transactions and scripts in its
          append-only file, and could put later writes into another application's
          database. This lost data on one host, and wherever all members had stopped.
        - redis - if the Sentinels took more than 12 seconds for a planned change
          of the master, the old master took writes again, which the change then discarded.
        - redis - one member can grow to three. A change of members no longer restarts
          the cache or the queue.
        - rollback - after a killed run, it replaced a serving slot without a drain.
        - rollback - after a run that had recorded its release on only some hosts,
          it left those hosts on that release.
        - rollback - if it was interrupted during a switch, running it again led to
          the release that it was to remove.
        - rollout - a failed release that had started beside the old one was stopped
          without a drain, unless it was the canary on one host. A failed undrain
          no longer rolls back a release that is live.
        - rollouts - ``site.yml`` repairs a host whose address has changed, and the
          lock file no longer has an address.
        - rollouts - a controller without ``/proc`` takes over the lock of its own
          dead run, and its probe ends with that run.
        - rollouts - a full disk no longer blocks a rollback.
        - rollouts - a stale checkout no longer replaces a newer deployment, unless
          ``--overwrite`` or ``deploy_overwrite`` asks for it.
        - rollouts - on macOS, only the ``*_proxy`` variables name a proxy. Asking
          the system could crash Ansible's workers.
        - test_release, preview - a copy has ``rollout_start_deadline`` to start,
          and not 120 seconds.
        - tls - after a clock was ahead, a host kept certificates that were not valid
          yet.
        - tls - an AAAA record that leads to another server is reported, and no order
          is spent on it.
        - tls - certificates are ordered through a trusted proxy that redirects to
          HTTPS.
        - validation - it refuses an application whose release would remove another
          Compose project of the same name.
      minor_changes:
        - applications - ``build.secrets`` keeps a token out of the image.
        - applications - ``corrente rename`` and the key ``data_name`` rename an application
          with its data. Settings that would let one go on without its data are refused,
          unless ``leave_data`` names it. ``status`` lists data without an application,
          and they stay in the backups.
        - applications - ``ports`` and ``aliases`` give private TCP under the names
          that a Compose file had.
        - applications - ``stateful`` runs any image with data, with consistent backups
          and a place in copies. There are recipes for MariaDB and RabbitMQ.
        - applications - equal builds are built once, and only new layers are compressed
          and pushed. A change of ``replicas`` alone runs no ``before_deploy`` and
          no canary.
        - applications - the keys ``health_port``, ``once`` and ``allow_root``, and
          the ``port`` of a route.
        - applications - with the access ``all`` an application creates its own buckets,
          which are backed up.
        - backup - a repository on a nearly full disk is thinned out, and then takes
          no more snapshots, while the other repositories still do.
        - backup - the timers no longer compile their program at each run, and collecting
          WAL takes one process less.
        - canary - it ends after 10 seconds if no visitor has come by then, and the
          last hour had fewer visits than ``platform_canary_requests``. One visit
          in that hour made it last 30 seconds.
        - corrente - ``db import`` lists what it leaves out, and has ``--dry-run``.
        - corrente - ``deploy --wait`` and ``rollback --wait`` wait for the lock,
          which names its holder as Git does.
        - corrente - ``deploy`` and ``rollback`` release applications over one SSH
          session for each host, without starting Ansible, if nothing else has changed.
          Such a run does not compare database users and buckets with the servers;
          ``deploy --full`` does.
        - corrente - ``init`` offers to import a Compose file, and ``import compose``
          has ``--keep`` and ``--to-platform``.
        - corrente - ``logs`` hides the platform's own checks that passed. ``--checks``
          and ``--grep`` show them.
        - corrente - ``move`` and ``move.yml`` take a one-host platform to another
          server while it serves.
        - corrente - ``recover`` builds a lost site from a clone, the vault's password
          and the bucket.
        - corrente - ``releases`` lists the history, and ``rollback --to`` (``rollback_to``)
          takes any of five kept releases.
        - corrente - a release ends with the version, the URL and the failed requests.
          A failure ends with the application's last log lines and what runs now.
          Builds and transfers show their progress.
        - corrente - it keeps the collection's compiled templates in ``~/.cache/corrente/precompiled``.
        - docker - a host keeps its docker-ce (``docker_engine`` now defaults to ``auto``),
          and every host gets Buildx.
        - doctor - it reports an untrusted proxy, Cloudflare's mode Flexible, redirect
          loops and wrong AAAA records.
        - edge - IPv6 is on where ``init``, ``move`` or ``recover`` finds it on the
          host (``platform_host_ipv6``).
        - edge - ``edge_logged_parameters`` adds the values of some query parameters
          to the log.
        - edge - ``edge_trusted_proxies`` accepts ``cloudflare``, and can be combined
          with ``edge_ipv6``.
        - edge - behind a proxy or a load balancer, limits count an IPv6 /64 as one
          client.
        - escrow.yml - a new playbook that only updates the escrow.
        - example - it runs with the variables of a plain Compose file, and its scheduler
          needs no Redis as ``standalone``.
        - example - its source is in ``examples/pipeline/source``, and ``apps`` is
          a link to it. ``inventories/prod`` and ``inventories/staging`` run it as
          ``platform_apps``, with one member of Neo4j. If your hosts run the deprecated
          roles from one of them, delete its ``group_vars/all/apps.yml`` and keep
          your ``hosts.yml``.
        - host - ``host_firewall_new_per_second`` also applies to IPv6.
        - hosts - Debian 12 is supported. It gets Docker, restic and the database
          clients from Debian 13.
        - hosts - Ubuntu 24.04 and 26.04 are accepted with the warning ``OS_UNTESTED``.
        - hosts - the programs' Python files are installed below ``/usr/local/lib/platform/programs``.
          The commands keep their paths. ``platform-backup points`` lists the recovery
          points as JSON.
        - images - a host builds them if the controller has no Docker or another architecture
          (``registry_build_on``).
        - images - the collection's archive also has the Dockerfiles of HAProxy, MongoDB,
          Neo4j and Redis.
        - images - the controller needs skopeo only for scans, and for sources of
          ``registry_images`` other than ``oci:``.
        - init - it asks for a chat for alerts (``init_alert_chat``), and the command
          checks your copy of the vault's password.
        - lab - ``make demo`` runs the example on three hosts, in ``inventories/demo``,
          and ends with a release under load. ``make demo HOSTS=9`` starts the nine
          hosts of ``inventories/lab``, as does ``make demo EXAMPLE=apps`` or ``EXAMPLE=roles``.
          The hosts' image has changed, so the next run replaces existing lab hosts
          and their data.
        - lab - ``make test`` deploys, releases, rolls back and restores an application
          under writes. ``make test-all`` runs in parts, continues after an interruption,
          and writes ``tests/output/test-all.md``.
        - manual - it is less than half as long, shows the commands of ``corrente``,
          and its site has a navigation.
        - manual - new pages are a tutorial, the concepts, and the runbooks for a
          site that is down and for deleted data.
        - minio - it runs on one host, and ``minio_grow.yml`` makes a cluster of it.
        - monitoring - The entry page works with ``platform_small_monitoring``. It
          has charts with releases, and disks.
        - monitoring - the critical alerts ``DiskExhausted`` and ``MetricsNotStored``.
        - platform - ``platform_light_idle`` lowers what an idle host uses. ``init``
          sets it for one host. Setting it in an existing project restarts the edge,
          PostgreSQL and Redis once.
        - postgresql - extensions such as PostGIS are added to the image by name,
          or by ``postgresql_extensions``. ``POSTGRESQL_EXTENSION`` names a missing
          one.
        - preflight - ``ports.units`` names the systemd units whose processes may
          hold a port.
        - restore - applications that use the data are stopped, and visitors get the
          maintenance page, until all stores are back. This also applies to ``rebuild.yml``
          and ``disaster_recovery.yml``. ``restore_online=true`` lets them run.
        - restore - it ends with sentences that say what came back, what is lost and
          how to undo it. ``restore_json=true`` or ``corrente restore --json`` prints
          the former JSON.
        - rollbacks - ``corrente rollback --with-data`` and ``rollback_with_data.yml``
          return to that point, and keep later writes.
        - rollbacks - a plain rollback warns if any release test of the running image
          found it unsafe.
        - rollouts - an application with data gets a recovery point before ``before_deploy``
          or another image. ``rollout_recovery_point_seconds`` limits the wait.
        - rollouts - they remove unused images and old reports, as does ``clean.yml``.
          ``registry_clean`` spares the registry.
        - test_release - it also asks the pages that visitors use most, and fails
          with ``PAGE_FAILED`` if one breaks.
        - tier descriptors - ``offers.after_migration`` is a command for each member
          after an application's migration. The hook ``client_migrated`` keeps working.
          If it fails, the run now fails at its end, and the release goes on.
        - update - ``corrente update`` and ``playbooks/update.yml`` scan, test, roll
          out and record newer images.
        - validation - ``APP_HOST_NAME`` warns of a host name that will not resolve.
        - validation - ``APP_REPLACES_TIER`` stops an application that would take
          the place of a deployed role. It can be accepted in ``platform_accept_risks``.
        - validation - ``CONTAINERS_FOREIGN`` and ``PACKAGE_TOO_OLD`` say what a host
          that is already in use needs.
        - validation - accepted risks share one line of the report. They stay in ``findings``.
      release_summary: Changes that would separate an application from its data are
        refused, and applications are released without starting Ansible. ``corrente``
        can now move or recover a server, update images, and roll back with data.
        Redis restarts once. Read ``docs/guides/upgrade.md`` before you upgrade.
      security_fixes:
        - 'copies - ``copies.outgoing`` no longer applies to release tests, drills
          and previews with ``mask: false``, whose data are not masked. List the servers
          that these may reach in ``copies.outgoing_unmasked``.'
    fragments:
      - 0.4.0.yml
      - 63-tests.yml
      - 64-data.yml
      - 65-engine.yml
      - 66-layout.yml
      - 67-second-year.yml
      - 68-compose.yml
      - 69-builds.yml
      - 69-edge.yml
      - 69-hosts.yml
      - 69-idle.yml
      - 69-laptops.yml
      - 69-redis-growth.yml
      - 69-vm.yml
      - 70-rollback-with-data.yml
      - 70-updates.yml
      - 71-entry-page.yml
      - 71-manual.yml
      - 71-sentinel.yml
      - proxy-weight.yml
      - two-masters.yml
      - waf-reloads.yml
    modules:
      - description: Remove the images that no release needs.
        name: cleanup
        namespace: ''
      - description: Clear the members of a host whose address has changed.
        name: former_address
        namespace: ''
      - description: Find newer images, and keep the results of updates.
        name: image_update
        namespace: ''
      - description: Check that a backup has all objects of a single MinIO node.
        name: minio_drive
        namespace: ''
      - description: Check that an image of PostgreSQL has the extensions that a member
          needs.
        name: postgresql_image
        namespace: ''
      - description: Choose a recovery point, and return data to it.
        name: recovery_point
        namespace: ''
    objects:
      role:
        - description: Move a one\-host platform to another server.
          name: move
          namespace: null
    release_date: '2027-01-03'
  0.5.0:
    changes:
      bugfixes:
        - A file of the inventory in UTF-16 or Windows-1252 is refused with its name,
          the cause and the fix.
        - A stray file in the inventory's directory no longer becomes a host. The
          run stops, or warns if it cannot tell.
        - app - after a boot, an application or a job starts when its proxy and the
          services in its ``uses`` answer, or after 5 minutes. One that connects only
          once stayed broken.
        - applications - spreading a running application with a volume is refused,
          unless the volume has ``per_host``.
        - backup - on a host whose time zone is not UTC, each backup of MongoDB reported
          a wrong clock, and raised an alert.
        - corrente - ``blocked`` and ``waf_exclusions`` propose a narrow exclusion
          for any path and field, or warn.
        - corrente - ``blocked`` and ``waf_exclusions`` tell apart requests with one
          ID, and stay quick on long logs.
        - corrente - ``logs`` no longer takes errors and visitors' requests for the
          platform's own checks.
        - corrente - a deployment that has lost the lock says so, instead of "no reason
          is known".
        - corrente deploy - an unexpected error is reported. It was hidden by a second
          try with ``site.yml``.
        - corrente deploy - the first release after a reboot no longer sets up the
          whole host again.
        - corrente import compose - a limit of 0 means no limit. Refusals name the
          line and the cause.
        - corrente import compose - a writable directory below ``/etc`` becomes a
          volume, so that what is written there outlives a release. A service that
          reads another's directory shares its volume.
        - corrente import compose - addresses of the developer's machine in variables
          and routes are rewritten or noted. So are proxies with their own TLS, and
          services that only an image's defaults name. Redis stays a service of its
          own if a client may select a database by its number.
        - corrente import compose - an application's own ``QUEUE_NAME`` or ``SESSION_SECRET_KEY``
          is not taken for a setting of Redis. A migration with its own directory,
          secrets or configs stays an application.
        - corrente import compose, corrente env import - a comment after an empty
          value is no longer taken for the value. ``RABBITMQ_ERLANG_COOKIE`` and the
          like are encrypted, and settings such as ``NEXTAUTH_URL`` are not.
        - corrente init - it imports the Compose file before it asks for the vault's
          password, and also if the images cannot be locked. When it is ended, it
          says what it has written.
        - corrente move, recover and grow - they add the image of restic that Ubuntu
          24.04 needs, before hosts.yml changes.
        - corrente plan, plan.yml - a wrong entry of ``platform_apps`` is reported
          by validation, with its file and line.
        - corrente recover - it prints each warning once, and no error of restic for
          the new server's empty repository.
        - corrente recover - only an interrupted recovery of the whole site lets it
          run on servers that have a platform. After an interrupted ``minio_grow``
          it replaced the live data of the other stores.
        - corrente releases - a run that was killed is listed with its applications,
          images and commit.
        - corrente secrets set - it stores a missing password of the platform, as
          validation advises.
        - corrente status and status.yml - an application whose routes answer with
          a server error, or that fails its ``health`` check, is no longer shown as
          healthy.
        - host - the services of newly installed packages no longer start with their
          default settings on a new host.
        - host - with systemd 259 and newer, the first client of an idle service is
          no longer reset.
        - image_scan, corrente update - the scan failed in a project with an application
          that has ``logins``.
        - images - a build no longer fails with a KeyError if ``docker save`` omits
          a layer, as it can with containerd's image store. A build on a host also
          stops before that store's disk is full.
        - init - it refuses a virtual address that another answer names, or that a
          host knows as its own, its gateway's or the operator's.
        - maintenance - packages are downloaded before the first host is taken out
          of service.
        - minio_grow - the space and the image of the new nodes are checked before
          anything stops.
        - move, rebuild - the copies that ``corrente db import`` has saved were left
          behind by a move, and deleted by a rebuild.
        - move.yml - the new server no longer repeats a scheduled run that the old
          one has made during the copy.
        - plan.yml - a member that could not be prepared is no longer reported as
          a host that did not answer. After the name of an application has been changed
          by hand, the refusal names ``corrente rename``.
        - postgresql - the restart of a drained member could make the primary restart
          too, so that writes failed for some seconds. A drain now also fails if the
          member's router or its primary server does not answer.
        - prometheus - the entry page shows a rollout's summary line by line, and
          no longer cuts it within a word or a hash.
        - rebuild - data that were set aside were deleted if their directory's name
          did not begin with ``data``.
        - rebuild, disaster_recovery - the hosts, the inventory, the lock and the
          backups are checked before anything stops.
        - restore - after a failure, the applications stay held if the record of half-replaced
          stores cannot be read.
        - restore - pods were not stopped while the first host of ``ops`` was off.
        - restore, rollback_with_data - the time, the repositories, the backup's content,
          the logins, the space and the safety copy are checked while the applications
          serve. A refusal no longer shows visitors the maintenance page.
        - restore, rollback_with_data, rebuild, disaster_recovery, stop, remove_host
          - applications stop before those that they use, and start after them.
        - rollback_with_data - keys of Redis are no longer deleted before it is known
          that the restored ones fit.
        - rollback_with_data - the images of the old releases are pulled before anything
          stops.
        - rollout - a recovery point, ``before_deploy`` and ``after_deploy`` start
          only after the lock host has confirmed the lock. A recovery point whose
          connection drops is asked for again.
        - rollout - a release with ``after_deploy`` gets a recovery point even if
          its image is the same.
        - rollouts - a database that grows from one member restarts that one after
          its clients know the new ones.
        - rollouts - if a member has started without a gate after it, the cluster
          must stay healthy for ``rollout_gate_healthy_time`` before another member
          stops. A release that crashed late could take two members down.
        - secrets.yml - a restored secret that contains ``{{`` is no longer read as
          a template.
        - update.yml - applications that share a tag and run different digests each
          keep their own during the update of another image. An update is refused
          if it would restart or change anything that it does not name.
        - update.yml - no longer says "up to date" of a tag that it cannot compare,
          and never takes an image that was built before the one that runs.
        - update.yml - once the rollout of a version has begun, no older version is
          tried, since the data may be migrated. An image that an earlier rollout
          had, and that no longer runs, is skipped.
        - update.yml - only the updated entry's reference is rewritten. An application
          or an image of the platform with an equal reference stays as it is.
        - validate - a change that would close the address that visitors use is refused
          (``SITE_ADDRESS_CLOSED``, ``VIP_CHANGED``).
        - validation - no longer crashes if a project with presets has an entry whose
          image is not locked yet.
      major_changes:
        - api, worker, scheduler, applier - the roles are presets of ``platform_apps``,
          and are no longer deprecated.
        - corrente - ``grow`` takes a one-host platform to three hosts while it serves.
        - inventories - ``prod`` and ``staging`` have three hosts. The thirteen hosts
          are in ``thirteen-hosts.yml``.
        - rollouts - with three or more hosts, any one may be off. Deployments and
          rollbacks of applications, backups, restores and alerts go on. An application
          that has missed a rollout stays stopped until the next deployment.
      minor_changes:
        - A new guide shows a playbook that rolls your own service with the gates
          and the rollout filters.
        - Compose files, .env files and the inventory's YAML files have limits of
          size, nesting and aliases, which ``docs/reference/files.md`` lists. The
          imports of large files are much faster.
        - Molecule - ``molecule test -s ROLE`` creates its own hosts and removes them,
          for host, docker, minio, mongodb, neo4j, api, frontend, tls and backup.
          Their checks include those of the other scenarios, which are gone.
        - The reference of the playbooks is one page, ``docs/reference/playbooks/README.md``.
        - '``platform_derive_settings``, which ``init`` now sets, derives the virtual
          address, the hosts that keep the CA, the idle mode, and the risks and outages
          of single members from the hosts. Validation names the written settings
          that are in the way on three or more hosts (``SETTING_SUPERSEDED``).'
        - api, worker - ``api_kubernetes`` and ``worker_kubernetes`` move them to
          a cluster. ``inventories/kubernetes.yml`` does that for ``inventories/prod``,
          with autoscaling. ``make demo-kubernetes`` shows it.
        - app - ``copies.keep`` also takes ``command``, ``entrypoint``, ``before_deploy``
          and ``mask``.
        - app - ``files`` takes a file of the controller by ``src``, and ``scratch_mib``
          sizes the scratch directories.
        - app - ``uses.redis.instance`` takes ``both``, with the values ``cache_url``
          and ``cache_port``.
        - app - a route's ``allow`` lists the IPv4 and IPv6 networks that may use
          it. Other clients get 403.
        - app - routes take ``exact``, ``hidden`` and ``passwords``, and the key ``security_headers``
          selects strict headers.
        - app - the key ``metrics_port`` collects the metrics of a worker.
        - app - the key ``probe_session`` lets the probe log in, read, write and keep
          a WebSocket open during a rollout.
        - app - the keys ``alerts`` and ``dashboard`` give an application its own
          alerting rules and charts.
        - app - the keys ``smoke_test``, ``after_deploy``, ``before_rollback`` and
          ``after_restore`` run a command.
        - app - with ``drain_first`` a worker finishes its job before a host's maintenance.
        - app_kubernetes - ``smoke_test``, ``after_deploy``, ``before_rollback``,
          ``after_restore``, ``health_command`` and ``metrics_port`` work on Kubernetes.
          ``kubernetes.health`` sets the path of the liveness and readiness probes.
        - app_kubernetes - if a cluster leaves ``platform_kubernetes`` while it has
          applications, the deployment removes them from it. They used to stay.
        - app_kubernetes - other applications can have one on Kubernetes in ``uses``.
        - applications - ``before_deploy`` does not run again for members that only
          catch up with the others.
        - backup - further hosts of the group are standbys, which take over while
          the first host is off.
        - builds on a server - with overlay2 that server no longer downloads and unpacks
          the image that it has built.
        - corrente - ``deploy``, ``plan`` and ``doctor`` have the option ``--json``.
        - corrente - ``logs`` hides credentials in a CI job.
        - corrente - ``move`` and ``recover`` accept any login with sudo, such as
          ``ubuntu@host``.
        - corrente - ``plan``, ``restart`` and ``scale`` start no playbook if the
          hosts are set up.
        - corrente - no verb shows Ansible's recap or a line for each changed task.
          A terminal gets one line of progress. ``corrente playbook`` keeps the details
          with ``-v``, ``--diff`` or ``--check``.
        - corrente add - ``workflows`` and ``awx`` add those files later.
        - corrente add - it adds PostgreSQL, MongoDB, Redis, Neo4j or MinIO to an
          inventory and an application, with the settings, secrets and images.
        - corrente backups - it shows whether each further repository, such as a bucket,
          has the newest backup.
        - corrente db - ``--restored`` opens the PostgreSQL or the stateful service
          that ``restore_beside`` has started.
        - corrente db - ``shell`` opens MariaDB, RabbitMQ and other stateful services,
          and ``dump`` dumps MariaDB.
        - corrente db - ``skip-member`` lets a restore of PostgreSQL go on without
          a member that is lost for good.
        - corrente db tunnel - opens a tunnel for a desktop client. With ``--read-only``,
          PostgreSQL gets a temporary login that can only read.
        - corrente deploy - it asks each new route as a visitor would, and warns of
          a status 400, a redirect loop or a redirect to localhost.
        - corrente doctor - it says what the loss of each host would stop.
        - corrente import compose - a Caddy that only forwards is replaced by routes.
          Variables such as ``NEXT_PUBLIC_*`` become build arguments, and lists such
          as ``ALLOWED_HOSTS`` get the site's name.
        - corrente init - in a terminal it writes eleven files and a short ``main.yml``,
          and asks before it adds workflows or playbooks for AWX. ``--minimal`` and
          ``init_minimal`` do that without a question. Scripts get all files as before.
        - corrente move - ``--via`` (``move_via``) names the address at which the
          old server reaches the new one. Without it, the old server also tries the
          new one's own address, so an SSH alias or a jump host works.
        - corrente move, recover and grow - they check all new servers before they
          change one, refuse a kernel on which MongoDB does not start, and close root's
          login as ``init`` does.
        - corrente remove, remove.yml - take the platform off its hosts. Data and
          backups stay, unless ``--delete-data`` is given.
        - corrente secrets set - without ``--app`` it refuses an unknown name in small
          letters, and a secret of the platform in capitals. With ``--app`` it refuses
          the name of a secret of the platform, which ``env import`` skips.
        - edge - ``edge_waf_exclusions`` and ``edge_limits`` accept paths and fields
          in any script.
        - edge - one host gets a ``platform_vip`` and further hosts by a reload. The
          edge restarts once at the upgrade.
        - edge - the WAF takes less time for a request with a body and without cookies.
        - edge - with ``platform_derive_settings``, several hosts can serve on their
          own addresses, without a shared one.
        - files - the option ``before`` writes further trees in the same execution.
        - frontend - a new preset serves the example's dashboard, so that its release
          does not restart the edge.
        - healing - the alert ``MemberBehind`` names an application that has missed
          a rollout.
        - images.yml - it says which image it is building.
        - init - it chooses MongoDB 7.0 if 8.0 would not start on a host's kernel.
        - init - with three or more hosts, the registry, Prometheus and the backups
          each have two.
        - lab - ``make demo`` deploys a copy of ``inventories/prod`` by ``site.yml``,
          and compiles no Go.
        - lab - the new module ``lab_hosts`` creates, starts and removes the hosts
          with the Python package ``docker``.
        - maintenance.yml - it refuses to install or boot a kernel on which the host's
          MongoDB does not start. ``KERNEL_BREAKS_MONGODB`` also warns of an installed
          one, and no longer appears with ``mongodb_version`` 7.0.
        - platform-backup - ``password TIER`` prints the password of that repository,
          for restic's own commands.
        - postgresql_drain - with the option ``root`` it moves the primary's Patroni
          off the member's etcd.
        - probe - it asks the address that ``platform_domain`` resolves to, if that
          is one of the edge.
        - probe - it starts before the set-up of the hosts changes, so it sees what
          a firewall closes.
        - registry - an entry of ``registry_sources`` may be a dictionary with the
          keys of an application's ``build``. Its image is built again when a file
          changes that its ``.dockerignore`` does not exclude.
        - registry - further hosts of the group run standbys that copy each other's
          images. Image names do not change.
        - release - with overlay2 it reads an image's assets, ``passwd`` and ``group``
          from the layers, without a container.
        - restore, rollback_with_data, rebuild, disaster_recovery - the option ``restore_check=false``
          skips the check of the backup that now comes before the applications stop.
        - restore_beside - starts stateful services on their restored volumes, and
          says in sentences how to connect.
        - rollout_lock - three hosts keep the lock, of which two must answer. ``rollout_keeper``
          still names a single one.
        - rollouts - one engine conducts the rollouts of databases and the edge too,
          for the playbooks and for ``corrente``. Their steps are lines of one task,
          and no longer tasks of their own. The roles of these tiers no longer have
          the task files ``drain``, ``undrain``, ``leader``, ``migrate``, ``settle_new``
          and ``without_routes``. Your own tiers keep theirs.
        - site.yml - after it has set up a host, it tries a signal and a connection
          to the host in a container. A failure stops the run with ``CONTAINER_SIGNAL_DENIED``
          or ``CONTAINER_CANNOT_REACH_HOST``, which ``platform_accept_risks`` can
          accept.
        - site.yml - deploys in a single task if the hosts are set up and only releases
          of applications differ.
        - site.yml - the first deployment of one host takes half the time. Packages
          are installed in the background, independent stores start together, and
          monitoring is set up after the site, whose start the run announces.
        - 'site.yml - with ``platform_make_missing: true`` it creates the secrets
          that the inventory lacks, builds and locks the images, and deploys them
          in the same run. It never replaces a secret. It stops before it writes anything
          if there is no vault password, if deployed hosts may depend on a missing
          secret, or in a job of CI or AWX.'
        - tests - ``make test-all`` runs on two shared platforms, in two lanes. ``make
          test-rare`` has the long and seldom needed parts, and ``make test-changed``
          those that a change touches. A skipped test fails its part unless it is
          listed in ``tests/skips.yml``.
        - tools/ci - it runs the collection's playbook if the project has no file
          for it.
        - update.yml - ``platform_update_wait_days`` holds back an image until it
          is that many days old.
        - update.yml - follows build numbers and base versions in a tag's suffix,
          and dated releases. It names each newer line of versions outside the policy,
          also with the policy ``digest``.
        - validate - files that cannot fit into a Secret of Kubernetes are refused.
        - validate - the error ``VARIABLE_PLACEHOLDER`` names each variable whose
          value is still ``change-me``, before any host is contacted. If you mean
          that value, add the code to ``platform_accept_risks``.
      release_summary: With three hosts, any one may be off, and ``corrente grow``
        takes one host to three. One engine rolls out all tiers, and the example's
        roles are presets of ``platform_apps``. The edge restarts once. Read ``docs/guides/upgrade.md``
        before you upgrade.
      security_fixes:
        - Release tests, previews, drills and ``container_gate`` hide credentials
          in logs as a rollout does.
        - Terminal escapes, bidirectional controls and workflow commands in logs,
          commits and requests are printed as text.
        - copies - a short secret of a stateful service, such as ``1``, made a copy
          keep every secret that contained it.
        - copies - values of the vault are also replaced in commands, in the paths
          of checks, and where a filter has encoded them.
        - corrente import compose - a secret in ``--option=value`` is encrypted, and
          a health check whose path has a secret is left out. A note does not show
          the value of a mistyped variable.
        - corrente import compose - debugpy's port stays private, and CouchDB, InfluxDB,
          Qdrant, CockroachDB and Oracle get no route. If you have imported one of
          these, check ``tcp_ports`` and ``routes`` in ``apps.yml``.
        - corrente secrets set - it stores each variable of the platform for the platform.
          ``backup_s3_access_key`` went to the only application before. The warning
          ``SECRET_MISPLACED`` names an application that has such a secret.
        - drill - a deployment that changed only releases left the drill's recipes
          as they were. The drill then lacked new files, and gave a new variable its
          secret of production.
        - host - viewers and deployers reach no container, no application's proxy
          and no loopback port from their shells or by ``ssh -L``. A proxy logs in
          for any client, so they could write to Redis and call private applications
          without a password. A tier of your own admits them with ``people`` on a
          port of its descriptor.
    fragments:
      - 0.5.0.yml
      - 104-compose.yml
      - 104-scan.yml
      - add-a-service.yml
      - application-keys.yml
      - boot-and-people.yml
      - check-before-stopping.yml
      - copies-and-saved-data.yml
      - derived-settings.yml
      - example-on-kubernetes.yml
      - first-deployment.yml
      - image-layers.yml
      - imports-and-tags.yml
      - make-missing.yml
      - molecule-and-lab.yml
      - one-conductor.yml
      - plan-and-recover-output.yml
      - presets.yml
      - remove-and-tunnel.yml
      - rented-servers.yml
      - rollout-summaries.yml
      - route-allow.yml
      - runbook-commands.yml
      - safe-updates.yml
      - secret-names-and-file-limits.yml
      - small-project.yml
      - test-suite.yml
      - text-stays-text.yml
      - three-hosts.yml
    modules:
      - description: Try signals and connections to the host in a container.
        name: container_test
        namespace: ''
      - description: Create, start or remove the hosts of a lab.
        name: lab_hosts
        namespace: ''
      - description: Install packages, or begin to install them in the background.
        name: packages
        namespace: ''
      - description: Make the private CA on the controller.
        name: private_ca
        namespace: ''
      - description: Take the platform off a host.
        name: removal
        namespace: ''
    objects:
      role:
        - description: Run the dashboard of the example application.
          name: frontend
          namespace: null
    release_date: '2027-01-04'
  0.6.0:
    changes:
      bugfixes:
        - A deployment notices a change of a file whose ``src`` begins with ``~``.
        - A host that catches up makes no recovery point, so a rollback with data
          returns all members to one release.
        - A host that was lost during a restore ends its maintenance page when it
          returns.
        - A job of AWX has the hosts of every group in the project's order. If MinIO
          was first deployed from AWX in another order, the next run stops, and asks
          for ``minio_members``.
        - A job or worker that was moved off a host while that was off no longer runs
          there after its return.
        - A new vault of ``prod`` or ``staging`` is never encrypted with the lab's
          password, which ``make clean`` deletes.
        - A recovery point is one moment in all stores. They could be several seconds
          apart.
        - A restore of MongoDB ends while a member is down. Its index builds waited
          for that member, with the site closed.
        - A restore of MongoDB to a time after a rename no longer adds collections
          such as ``tmpXXXXX.rename``.
        - A restore of MongoDB's newest backup could end with ``OUT_OF_REACH`` right
          after the first full dump.
        - A restore prints one undo for all its stores, which returns to the exact
          end of the data.
        - A rollback stops a member that lacks the older release. It kept the withdrawn
          one.
        - A rollback with data empties the graph before it starts the appliers. It
          could keep the site closed.
        - A rollback with data returns to before the first attempt at a release, also
          if a later attempt had other code.
        - A run stops if the renewal of its lock is refused. After a sleep, it went
          on beside the run that had taken over.
        - After a boot, a scheduled backup waits for its store. It could start too
          early, and ``corrente status`` then failed.
        - An inventory file that is not valid YAML is reported with its cause, such
          as a no-break space or a value that needs quotes.
        - An upgrade from 0.1.0 starts the new appliers before Neo4j's restart removes
          the old ones. The graph fell behind in between, and reads of it failed.
        - Deployments work with ansible-core 2.21, which a controller with Python
          3.12 or newer gets. They failed with ``'Program' object has no attribute
          'has_environment'``. That version also mixes up the facts of hosts after
          a task with ``run_once``, which the collection now prevents.
        - The Python package installs ``bcrypt`` on macOS, whose C library cannot
          hash the passwords of the registry and of monitoring.
        - The SSH tunnel and builds on a host log in as the user of ``-u``, and so
          as that of AWX's credential.
        - The demo prints a way to monitoring that the firewall admits, and logs in
          at each address before it prints it.
        - The example's frontend builds with ``node:24``. Its lock file lacked optional
          packages, and npm 11 refused it.
        - The images of the example, the tutorial, the recipes, ``images/neo4j`` and
          ``images/nginx`` work when they are built from a clone made with umask 027
          or 077. Their users could not read the copied files.
        - The undo of a restore has the writes of the last second, and after an interruption
          those of the first attempt.
        - '``corrente --version`` works in a clone.'
        - '``corrente rename`` also builds the applications that share a volume with
          the renamed one. They could get the image of a release that had failed.'
        - '``make setup-test`` no longer leaves Redis, Prometheus, Alertmanager and
          HAProxy running as services of the machine.'
        - '``make setup``, ``make demo``, ``make test`` and ``make clean`` work for
          an ordinary user with sudo on a machine with systemd, without a new login.'
        - corrente - ``db tunnel`` prints the address and the login of Neo4j as variables.
          Its drivers refused the URL.
        - corrente - ``plan`` names a syntax error in the inventory by its line and
          cause, as the other verbs do.
        - corrente - a count such as ``BUDGET_TOKENS`` is no longer taken for a secret.
        - corrente - the verbs that edit an entry name the variable to change for
          a preset, and ``import compose`` works on an inventory that has only presets.
          They blamed an ``apps.yml`` that did not exist.
        - corrente import compose - a database keeps the name that a variable such
          as ``MONGODB_DB_NAME`` asks for.
        - corrente import compose - an nginx upstream with the name of its service
          no longer gives that service the port 80.
        - corrente import compose - volumes of dependencies, and code that is mounted
          into a finished image, no longer become volumes that hide later releases.
        - corrente remove - ``--delete-data`` names a ``backup_directory`` that it
          does not delete.
        - corrente rollback - ends with status 0 if a release differs only because
          another version of the platform has made it.
        - corrente rollback - writes the image of a preset into the lock file, and
          names the variables of other values. It no longer calls a release old that
          it has kept.
        - host - on a server with systemd-timesyncd, such as a stock Debian 13, the
          packages are installed in the background. That installed nothing before,
          because chrony replaces timesyncd.
        - neo4j_rebuild.yml - no longer fails if other members need a rebuild too,
          and names the command for each.
        - probe - the label of a tier no longer runs off the edge of the report's
          timeline.
        - restore.yml - ``restore_only`` takes the present name of a renamed application
          for its volumes.
        - restore_drill.yml - says that a restore has ended the first drill, in place
          of an error about ``latest.md``.
        - site - a deployment removes the members of a store whose group is gone,
          and stopped ones on hosts that have left the group. Their data stay. They
          kept running behind a closed firewall, and made every run set up all hosts.
        - site - after a first run that built its images on a host, the second run
          checked every host again, task by task.
        - site - with ``leave_data``, an old release that loses a removed store no
          longer fails the run, and the recovery point leaves that store out.
        - tls - behind a load balancer, the first deployment ordered its certificates
          before the load balancer used the edge, so the order failed. It now waits,
          and warns if the load balancer does not lead to the edge.
        - validate - ``0.0.0.0`` and ``::`` in a route's ``allow`` are refused. Every
          visitor got the status 403.
        - validate - a variable's name with an invisible character, or without a space
          after its colon, is refused. It was ignored.
        - validate - a wrong value is reported once, by the variable that the inventory
          sets, and not by the defaults and presets that follow from it.
        - validate - an empty ``platform_vip`` or ``platform_domain`` is refused on
          a platform with an edge.
        - validate - the test of a new virtual address uses ``ansible_ssh_port``.
      major_changes:
        - One record says what each application should run. Deployments, rollbacks,
          restores, the healer and ``status`` compare the hosts with it. A run that
          leaves two releases, a stopped member or a hold fails, and prints the command
          that helps.
        - '``corrente restore --app NAME`` takes all stores of an application to one
          moment, and ``corrente backups`` lists those moments. For that, the stores
          are backed up together every 15 minutes. Applications with several stores
          are paused meanwhile, for at most ``backup_max_pause``, and their requests
          wait.'
      minor_changes:
        - A backup follows each restore. Until a repository has it, ``corrente backups``
          and a recovery say so.
        - A command that fails is reported with its step, its host, its exit status
          and the end of its output.
        - A deployment from another clone or from a job is refused if it would bring
          back a release that was rolled back. ``--overwrite`` allows it.
        - A deployment rebuilds the graph on a host that was off during a restore.
        - A failed migration says that the data may have changed, and names the command
          that returns them.
        - A job of AWX has its report in the artifact ``platform_report``, and works
          with a read-only project.
        - A job of AWX is refused if its commit is older than the deployed one, unless
          its survey sets ``deploy_overwrite``. A laptop is refused if it lacks the
          commit of the last job.
        - A plan words a changed list as ``adds [a] and drops [b]``, and a new or
          removed key as ``set to a`` or ``removed``.
        - A restore by stores warns if the stores of an application would disagree.
        - A restore loads its data once, while the site serves, and shows its progress.
          Visitors wait only for the exchange.
        - A restore or rollback with data that is repeated after its data are in place
          only starts the applications, and opens the site.
        - A secret is replaced by ``<secret>`` in the output of builds and of certbot
          too. Validation and the logs of copies also hide values of fewer than six
          characters.
        - A warning of validation is shown in full once in each checkout, and by its
          code in later runs.
        - AWX runs ``inventories/prod`` as it is shipped. ``awx.yml`` checks each
          environment's inventory, and says how to fix what a job would lack. It stops
          for secrets that AWX cannot import. A job trusts the host keys in the inventory's
          ``.known_hosts``.
        - AWX's job templates have labels. ``daily`` has those to deploy, plan, roll
          back, restore, drill, run the pipeline, and for the status.
        - The execution environment is built on Debian's Python image, from Debian's
          packages and PyPI, with the versions of ``requirements.txt``. Rebuild it.
          Steps that you have added with ``dnf`` need ``apt-get``.
        - The image of ``images/neo4j`` has ``cypher-shell``, so ``corrente db shell``
          works with it. It also states its version, so the plan checks upgrades as
          it does for the official image. Its next build restarts Neo4j's members.
        - '``corrente recover --together`` returns all stores to one moment.'
        - '``inventories/prod`` offers three ways to the site: a provider''s load
          balancer, a virtual address, or a DNS record for each edge host.'
        - '``platform_presets: false`` turns the example off. In ``inventories/prod``,
          deleting ``application.yml`` does that. The example''s ``registry_sources``
          have moved to that file.'
        - '``tools/install.sh`` prepares a clone for deployments. It needs only Python,
          Git and SSH, puts ``corrente`` on the path, and creates ``~/.prod-vault-password``
          with mode 0600. It never replaces a password. A file that you name in ``PLATFORM_VAULT_PASSWORD_FILE``
          still counts.'
        - converged - returns ``trees``.
        - corrente - ``db dump`` and ``db import`` work for Neo4j Community, with
          the files of ``neo4j-admin database dump``.
        - corrente - ``deploy`` updates the escrow itself, and no longer starts ``escrow.yml``
          afterwards.
        - corrente - ``recover --store neo4j`` brings a store whose only host is off
          up on another host, from its newest backup. The old member stays stopped
          when its host returns. The alert ``GraphHostDown`` names the command.
        - corrente - ``update`` has ``--json``, and every verb with ``--json`` prints
          a document when it fails.
        - corrente import compose - a customised database stays a stateful service,
          and a scheduler gets ``singleton``.
        - corrente import compose - it builds the images, compares them with the mounts
          that it leaves out, and names the missing ``COPY`` lines. An image that
          cannot be built yet is checked at its first build. ``--no-build`` skips
          the build.
        - corrente import compose - it writes a report that lists each key and variable
          as carried over, replaced or dropped, and prints the notes that need a person
          first.
        - corrente import compose - only the team's own application gets a public
          route. The notes name debugging switches and keys from Git that go public
          with it.
        - corrente status, status.yml - fail if a host that was off still grants access
          that ``platform_people`` has lost. The deployment that skips the host warns
          of it.
        - corrente, site.yml - both run the same sequence, and hand only the set-up
          of changed hosts to Ansible's roles. So ``site.yml`` is as quick with an
          escrow or ``--limit`` as without, and a new path of a route sets up no host.
        - healing - ``corrente status`` and the alert ``ReleaseWorse`` name a release
          that restarts or errs in the ten minutes after its run, if the one before
          did not.
        - healing - with ``platform_light_idle``, the healer asks the proxy of a worker
          itself, and Docker does so rarely.
        - images - a build warns if a volume of the application hides new or changed
          files of the image.
        - neo4j - ``neo4j_apoc`` loads APOC Core. ``images/neo4j`` includes it, and
          ``corrente import compose`` sets it for ``NEO4J_PLUGINS``.
        - platform - with ``platform_light_idle``, a proxy checks only the master
          of Redis while that works, and monitoring polls every 30 s also without
          ``platform_small_monitoring``.
        - 'platform_apps - ``singleton: true`` runs a worker or a job on one host
          of its group, and never twice. A deployment moves it while its host is off,
          and the alert ``SingletonDown`` says that this is needed. On Kubernetes
          it means one replica and ``Recreate``.'
        - probe - behind a load balancer, S3 is asked only if ``platform_s3_address``
          is set. No listener for S3 is needed.
        - progress callback - prints the same lines as a deployment, without a member's
          position and the estimated time left.
        - prometheus - the entry page draws the panels of an application's ``dashboard``.
        - release, rollout_plan - return ``changes``, with a full and a short wording
          of each. A plan also has ``notes``.
        - rollout - a canary needs 20 requests of visitors in place of 100 (``platform_canary_requests``),
          and does not wait for pages with fewer than 10 visits in an hour.
        - rollout - a canary no longer takes the requests of Prometheus and of the
          uptime check for visitors.
        - rollout - only the first member that gets a release is watched for 10 s.
          Later members pass as soon as their gate's own measure holds, and up to
          half of an application's members change together. An inventory that sets
          ``rollout_gate_healthy_time`` or ``platform_canary_seconds`` keeps its waits,
          one member at a time.
        - site - before several edge hosts first share a virtual address, each of
          them tries it. ``VIP_IN_USE`` and ``VIP_NOT_DELIVERED`` stop the run before
          any image is built, and can be accepted.
        - site.yml - with ``--tags`` it validates, and no longer takes the lock.
        - validate - ``APP_SINGLETON`` warns of a known scheduler, such as Celery's
          beat, that is no singleton.
        - validate - ``SERVICE_UNUSED`` names a store that no application uses. Such
          a Neo4j needs no outbox.
        - validate - a login as root is refused before an image is built, with a command
          that creates a user with sudo (``ROOT_LOGIN``). The role ``host`` refused
          it only after the builds.
        - validate - a value in curly quotes, or with an invisible character at an
          end, gets the warning ``VARIABLE_PASTED``.
        - validate - an inventory with ``platform_make_missing`` passes before its
          first deployment, with the warning ``FIRST_RUN_PENDING``.
        - validate - each finding on the value of ``platform_vip`` names the three
          ways to the site.
        - validate - the presets' settings are checked as the example's programs check
          them, before an image is built (``VARIABLE_VALUE``, ``PRESET_SETTING`` and
          the warning ``PRESET_NO_MATCH``).
      release_summary: One record says what should run, so a deployment, rollback
        or restore ends in a known state after any history. All stores of an application
        return to one moment, and rollouts on several hosts take less than half the
        time. Stored data get format 6. Read ``docs/guides/upgrade.md`` before you
        upgrade.
    fragments:
      - appliers-first.yml
      - awx-prod.yml
      - backup-after-boot.yml
      - desired-state.yml
      - evidence.yml
      - example-images.yml
      - importer-checks.yml
      - named-mistakes.yml
      - one-moment.yml
      - one-sequence.yml
      - own-application.yml
      - owner-set-up.yml
      - readable-changes.yml
      - rented-servers.yml
      - summary.yml
      - true-messages.yml
    modules:
      - description: Try whether the network lets a host hold the virtual address.
        name: address_test
        namespace: ''
      - description: Give a host the record of what should run, and observe the host.
        name: desired_state
        namespace: ''
    release_date: '2027-01-05'
