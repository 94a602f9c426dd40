---
minor_changes:
  - redis - ``redis_modules`` loads modules, such as those that Redis 8 bundles, also in drills and restores.
  - rollout - the plan refuses a version of Redis, MongoDB or Neo4j that is not supported, unless the tier runs it already (``docs/reference/versions.md``).
  - docker - ``docker_credential_helpers`` names credential helpers for registries whose tokens expire, such as Amazon ECR.
  - preflight - the warning ``KERNEL_BREAKS_MONGODB`` reports a kernel on which MongoDB 8 does not start.
  - prometheus - the alert ``NotificationsFail`` fires when Alertmanager cannot deliver a notification.
  - registry_images - a warning reports an image that includes Windows images, with the digests for Linux.
security_fixes:
  - rollout - notifications verify the mail server's certificate before they log in. For a server with a private CA set ``rollout_smtp_ca_file``.
  - rollout, prometheus - text in Slack notifications is escaped, so it cannot mention a channel or hide a link.
bugfixes:
  - neo4j - the gate and ``neo4j_settings`` work with Neo4j 2025.05 and newer, where ``dbms.components()`` returns two rows.
  - neo4j - an entry of ``neo4j_settings`` replaces the role's setting of that name. The server refused to start with both.
  - redis - Redis 7.0 and 7.2 start. The start script changes, so the next rollout restarts the members one at a time.
  - tls - a change of ``tls_acme_directory``, such as from staging to production, obtains a new certificate.
  - tls - the first ACME order creates its account with community.crypto 4 too.
  - prometheus - Alertmanager greets the mail server with ``platform_domain``. Strict servers refused ``localhost``.
  - preflight - the disk check measures Docker's ``data-root`` and the image store of containerd.
