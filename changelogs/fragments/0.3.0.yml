---
release_summary: >-
  The platform runs your own applications and their data services, and updates them without failed requests. Read
  ``docs/guides/upgrade.md`` before you upgrade. This entry includes the changes of the commits ``b96ef1f`` and
  ``4380a3c6``, which were released under the number 0.1.0. There is no version 0.2.0.
major_changes:
  - >-
    ``platform_apps`` runs any container image as a web application, worker or scheduled job, on hosts or on Kubernetes.
    Every tier is optional, and ``platform_extra_tiers`` adds your own.
  - >-
    The Python package ``corrente`` brings the command of that name, the collection and Ansible. ``init`` writes a
    project for one host or more, with workflows for GitHub Actions.
  - >-
    Every change is a rollout. ``site.yml`` shows a plan, updates members through health gates and a canary, rolls back
    a bad release, and reports what clients saw. An interrupted run can be run again.
  - >-
    PostgreSQL has automatic failover, point-in-time restore and major upgrades. MongoDB runs as a replica set, and
    applications can write to Neo4j.
  - >-
    Databases, buckets and volumes get encrypted, append-only backups, with a copy in S3, a monthly restore drill and
    disaster recovery.
  - >-
    ``test_release.yml`` tests a release and its migration on a copy of the newest backup. ``preview.yml`` runs an image
    on a masked copy.
  - >-
    The hosts renew all certificates themselves, including public and wildcard ones. ``ca_rotation.yml`` replaces the
    private CA.
  - >-
    Prometheus and Alertmanager monitor the platform. ``platform_observability`` adds an on-call rotation, uptime
    objectives, self-healing, dashboards, central logs and traces.
  - >-
    ``platform_security_profile`` turns on a web application firewall, host hardening and, with ``strict``, bans.
    ``platform_people`` manages access, and ``image_scan_gate`` refuses vulnerable or unsigned images.
minor_changes:
  - >-
    applications - can be built from a directory (``build``), call each other, use managed services, and have their own
    Redis database. A ``probe`` can expect content.
  - >-
    edge - has redirects, logins, wildcard names, sticky sessions, maintenance and error pages, gRPC, TCP ports and
    IPv6. Pages keep their hashed scripts and style sheets during a rollout.
  - >-
    edge - a change of routes, limits or firewall rules is a reload, not a restart. The edge can run behind a load
    balancer.
  - >-
    rollout - skips unchanged hosts and tiers, updates applications in parallel, and ends an application's gate and
    canary once they have enough requests. An application on one host also gets a canary.
  - >-
    rollout - the plan refuses unsupported versions of Redis, MongoDB and Neo4j. The report separates earlier, announced
    and unannounced failures.
  - >-
    Default memory limits follow ``platform_host_memory_mib``. An application with PostgreSQL and Redis fits in 2 GiB,
    and ``platform_small_monitoring`` gives such a host alerts.
  - >-
    With ``platform_ssh_tunnel`` the controller needs only SSH. With ``platform_state_hosts`` it needs no lasting
    directory.
  - >-
    New playbooks reboot and upgrade hosts, remove a host, rebuild a cluster, rotate secrets, import a dump, audit hosts
    and test alert channels. See ``docs/reference/playbooks/README.md``.
  - >-
    ``awx.yml`` creates job templates, surveys, schedules and a deployment workflow in AWX.
  - >-
    Kubernetes - applications scale by CPU, or by queue length with KEDA. The edge follows host names while nodes are
    replaced.
  - >-
    backup - restores check free space first, and damage stops only the restore of the damaged part. A whole PostgreSQL
    cluster is restored physically, which restarts its members. A drill also starts the web applications.
  - >-
    mongodb - the default election and heartbeat timeouts are halved, so writes resume sooner after the primary is lost.
  - >-
    Secrets can be stored with SOPS. ``minio_replication``, ``redis_modules``, ``docker_credential_helpers`` and
    ``docker_engine`` are new.
  - >-
    validate - findings name the file and line. Addresses may be DNS names, and sizes may have all usual spellings.
  - >-
    pipeline - reads workbooks, detects encodings, titles and footers, and has the options ``locale``, ``header_rows``
    and ``skip_footer``. ``python3 -m pipeline preview`` shows how a file is read.
  - >-
    The manual has a runbook for each alert, and a page for each playbook.
breaking_changes:
  - >-
    The first ``site.yml`` restarts the edge, Redis, PostgreSQL and the applications. From ``b96ef1f`` it also restarts
    Neo4j. Run it before any other playbook that changes hosts.
  - >-
    Hosts must run Debian 13. Ubuntu is not supported. A host in no tier is managed only if it is in the group
    ``platform``.
  - >-
    backup - volumes are backed up unless they have ``backup`` set to ``false``, so check the free space. Monthly and
    yearly snapshots are kept for up to three years, unless ``backup_keep.weekly_days`` is set.
  - >-
    applications - the files in an image's ``VOLUME`` are kept between releases. A program that locks them needs the
    strategy ``stop_first``.
  - >-
    applications - unquoted values such as ``yes`` and ``1.10`` arrive as written. A command with ``$NAME`` outside
    quotes is refused.
  - >-
    applications - GET and HEAD requests share connections. Set ``retry`` to ``false`` for a server that has one thread
    and keeps connections open.
  - >-
    applications - the names ``healer``, ``healing``, ``logsearch``, ``logstore``, ``shipper`` and ``tracestore`` are
    reserved.
  - >-
    playbooks - ``site.yml``, ``certificates.yml``, ``maintenance.yml`` and ``status.yml`` refuse ``-e tier=``.
    ``status.yml`` and ``restore.yml`` refuse ``--limit``. Playbooks that are only imported are in
    ``playbooks/internal``. Task names and messages have changed; codes and keys have not.
  - >-
    pipeline - an ambiguous file is refused, and the message names the option to set. An empty CSV cell is NULL even if
    ``nullstr`` is set. The first run builds all tables again. See ``apps/pipeline/READING.md``.
  - >-
    The images of the example's API and pipeline are built with ``apps/`` as the context. The example inventories turn
    on monitoring and the web application firewall, which needs a new build of the frontend.
  - >-
    If your version is older than ``b96ef1f``, ``tier_states`` is removed, ``rollout_restart`` is now
    ``platform_restart``, and ``edge_max_body_mib`` is 1 instead of 8. Update the edge before you add a host to it. In a
    CSV file, ``#`` is text unless ``comment`` is set.
  - >-
    If your version is older than ``b96ef1f``, a custom MinIO policy for the pipeline needs ``s3:DeleteObject`` on
    bronze, and ``api`` in a custom ``redis_acl`` needs ``+wait``.
  - >-
    redis_gate - a custom ``sentinel_username`` needs ``+sentinel|sentinels``.
deprecated_features:
  - >-
    The roles ``api``, ``worker``, ``scheduler`` and ``applier`` get only fixes. They keep working, and have no removal
    date. New inventories use ``examples/pipeline/apps.yml``.
security_fixes:
  - >-
    The default Redis image is ``redis:8.2``, because ``redis:8.0`` lacks the fix of CVE-2026-81934. Run ``images.yml``
    and ``site.yml``.
  - >-
    ``--diff`` showed the TLS keys of the log store and its shippers, and Prometheus' password in Grafana's data source.
    If you have kept such output, rotate the CA and that password.
  - >-
    Kubernetes - pods with routes admit only the edge, by mutual TLS. New load balancers are internal by default,
    ``metrics`` no longer opens the application's port, and routes attach only to a Gateway's HTTPS listeners.
  - >-
    image_scan - an image could pass as clean if the scanner had not read a database. It is now refused.
  - >-
    Notifications verify the mail server's certificate (``rollout_smtp_ca_file``), and escape text for Slack.
  - >-
    Secrets are validated under other names too, and are removed from the log lines of a failed start.
  - >-
    host - Docker does not start if the firewall has failed to load. The firewall limits the connections of one address.
    A run fails if sshd ignores the ban on root and password logins.
  - >-
    backup - a compromised backup host cannot have true snapshots pruned, or make a restore write outside its directory.
    Temporary servers require a password.
  - >-
    example - the API reads a body only after authentication, and closes a WebSocket when its login expires. A worker
    cannot remove old object versions from a new ``bronze`` bucket, and a job cannot name callbacks.
bugfixes:
  - >-
    rollout - a run in which requests fail unannounced no longer reports success. ``--limit`` updates only the named
    hosts, and keeps the escrow's records of the others.
  - >-
    GitHub workflows - without required reviewers, every push went to production, and an old run could undo a newer one
    or a rollback. Existing projects must update their workflows, see ``docs/guides/github-actions.md``.
  - >-
    postgresql - Patroni 4.0.7 could stop a healthy primary when etcd changed its leader. Build the image again to get
    4.1.5.
  - >-
    postgresql - a primary that is lost during a bulk load is replaced, connections to a lost host no longer hang, and
    prepared statements work after a migration by ``before_deploy``.
  - >-
    backup - a long backup or restore no longer leaves a gap in the log of PostgreSQL or MongoDB. A drill no longer
    passes if the restore of PostgreSQL would fail.
  - >-
    backup - MinIO's objects keep their tags, headers and metadata, and one unusual object no longer stops a backup. The
    first backup reads all objects again.
  - >-
    backup - Redis restores handle more than 1 GiB, function libraries and expiring keys. MongoDB restores handle long
    names, time series and views, and no longer drop collections named ``restored.*``. Drop any that an interrupted
    restore has left.
  - >-
    backup - the escrow silently lacked the CA if the controller's ``tar`` failed or was not GNU's. ``site.yml`` writes
    a new one.
  - >-
    edge - a large download could exhaust nginx's memory with the web application firewall. Large headers, pausing
    clients and health checks with a PROXY header work.
  - >-
    applications - a second ``platform_apps`` block no longer removes the applications of the first. Dollar signs and
    quotes in values arrive unchanged.
  - >-
    A member no longer starts with empty data if its disk is not mounted. A new host no longer takes the virtual address
    or becomes Redis' master.
  - >-
    tls - a controller without the CA no longer creates another one for running members. A change of
    ``tls_acme_directory`` orders a new certificate.
  - >-
    Kubernetes - a mistyped Gateway no longer removes an application from its hosts.
  - >-
    AWX - blank survey answers are accepted, text answers stay text, and a job after a run from the shell restarts
    nothing. Run ``awx.yml`` again.
  - >-
    logstore - lines were lost while the store's disk was full, and waiting lines were sent slowly.
  - >-
    Alerts reach strict mail servers, and ntfy accepts those with long summaries.
  - >-
    The audit and the image scan no longer write into the inventory, which stopped later playbooks. A missing or empty
    inventory is an error.
  - >-
    pipeline - notes, footers and repeated headers are no longer loaded as rows, and late values are no longer rounded.
    Without ``locale``, a column of numbers with a few words loads as text with a warning.
known_issues:
  - >-
    postgresql - a commit that is cancelled while it waits for a replica is reported as successful with a warning, and a
    failover can lose it.
  - >-
    Neo4j Enterprise, jobs on an AWX server, the workflows on GitHub and Grafana have not been run for real. See
    ``docs/reference/testing.md``.
