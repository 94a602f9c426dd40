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
        - If your version is older than ``b96ef1f``, ``tier_states`` is removed, ``rollout_restart``
          is now ``platform_restart``, and ``edge_max_body_mib`` is 1 instead of 8.
          Update the edge before you add a host to it. In a CSV file, ``#`` is text
          unless ``comment`` is set.
        - If your version is older than ``b96ef1f``, a custom MinIO policy for the
          pipeline needs ``s3:DeleteObject`` on bronze, and ``api`` in a custom ``redis_acl``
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
