---
major_changes:
  - Every change is a rollout. ``site.yml`` shows a plan, updates one member at a time through health gates, rolls back a bad release, and reports what clients
    saw. New playbooks are ``plan.yml``, ``rolling_update.yml``, ``rollback.yml``, ``repair.yml``, ``gate.yml`` and ``status.yml``.
  - A lock allows one rollout at a time. The next run takes over a dead run's lock, undoes its temporary changes and finishes its work.
  - The roles ``mongodb`` and ``neo4j`` run a replica set and a graph database.
  - prometheus - the new group ``prometheus`` runs Prometheus and Alertmanager, and needs the secret ``prometheus_password``. It alerts on members, failing
    requests, disks, certificates and backups, and compares a canary with the other members.
minor_changes:
  - rollout - the API and the workers start beside their old release, and pass a canary before it stops. MongoDB's primary, Redis' masters and the virtual
    address are handed over before their member stops.
  - rollout - an unreachable host or an inconclusive gate stops the run without a rollback. ``rollout_policy=no_worse`` tolerates existing faults, and
    ``rollout_keeper`` replaces a lost lock host.
  - rollout - sends notifications to ``platform_alert_*``, silences the member being updated, and collects diagnostics after a failure.
  - rollout - the plan refuses a MongoDB or Neo4j version that cannot follow the running one, and names the members that cannot be rolled back.
  - rollout - ``rollout_start_deadline`` gives a release 15 minutes to start, instead of 3.
  - "``maintenance.yml`` upgrades Docker and other packages, and reboots, one host at a time. Unattended upgrades leave Docker alone."
  - "``ca_rotation.yml`` replaces the private CA while the platform serves, even if its key is lost."
  - "``platform_logins`` and ``platform_other_logins`` change the passwords of MongoDB, Neo4j and MinIO users without failed requests."
  - "``contract.yml`` and ``mongodb_finalize.yml`` make the irreversible steps of an upgrade, and require a verified backup."
  - mongodb - a higher ``mongodb_oplog_mb`` enlarges the oplog of existing members. ``mongodb_quiesce_seconds`` is 5 instead of the server's 15.
bugfixes:
  - release - a member no longer starts with empty data when its disk is not mounted, and is restarted when a disk was mounted after its start.
  - release - live files that a server refuses are rolled back, and images are removed with the last release that uses them.
  - edge - a new host no longer takes the virtual address. Slow TLS handshakes no longer remove API members, and long domain names work.
  - edge - a PUT or DELETE that a hung API member has accepted is repeated on another member.
  - redis - a new or empty host no longer becomes the master or empties the queue.
  - tls - a controller without the CA's directory no longer creates another CA for running members. Expired certificates are renewed.
  - host - the account that Ansible uses keeps its SSH keys. An interrupted dpkg run is finished, and a flushed firewall is restored.
