---
# Tier descriptor: docs/reference/tier-descriptor.md.
title: PostgreSQL
order: 35
calls: [gate, drain, undrain, settle, settle_new]
members: {minimum: 3, noun: MEMBERS, why: "after the loss of one, a commit needs a primary and a replica, and an election a majority"}
images: [postgresql]
memory:
  - postgresql_memory_limit
  - postgresql_etcd_memory_limit
  - postgresql_transaction_pooler_memory_limit
  - postgresql_session_pooler_memory_limit
  - postgresql_router_memory_limit
  - postgresql_exporter_memory_limit
sizes:
  postgresql_memory_limit: {full: 1g, medium: 768m, small: 320m, tiny: 256m}
  postgresql_etcd_memory_limit: {full: 256m, medium: 128m, small: 64m}
  postgresql_transaction_pooler_memory_limit: {full: 96m, medium: 32m, small: 24m}
  postgresql_session_pooler_memory_limit: {full: 96m, medium: 32m, small: 24m}
  postgresql_router_memory_limit: {full: 192m, medium: 64m, small: 40m}
  postgresql_exporter_memory_limit: {full: 64m, medium: 48m, small: 32m}
packages: [python3-psycopg2]
ports:
  # PostgreSQL and the poolers begin in plain text and then ask for TLS, so a handshake cannot check them.
  - {port: 5432, purpose: PostgreSQL, from: [self, backup, ops, operations, prometheus], monitored: true, people: true}
  - {port: 6432, purpose: transaction pooling, from: [clients, containers, ops, operations, prometheus],
     tls: true, monitored: true, people: true}
  - {port: 6433, purpose: session pooling, from: [self, clients, containers, ops, operations], tls: true, people: true}
  - {port: 6434, purpose: transaction pooler, from: [self]}
  - {port: 6435, purpose: session pooler, from: [self]}
  - {port: 6436, purpose: route to the primary}
  - {port: 8008, purpose: Patroni, from: [self, backup, ops, operations, prometheus], tls: true}
  - {port: 8009, purpose: router status, from: [self, clients, containers]}
  - {port: 2379, purpose: etcd, from: [self]}
  - {port: 2380, purpose: etcd peers, from: [self]}
  - {port: 2381, purpose: etcd health}
  - {port: 9187, purpose: exporter, from: [prometheus], on_demand: true}
  # Open only while a restore sends a data directory.
  - {port: 5433, purpose: restore, from: [backup]}
certificate: {usages: [serverAuth, clientAuth]}
validation: {rule: postgresql}
offers:
  name: postgresql
  client: dumps
  options:
    database:
      default: "{app}"
      pattern: (?!(postgres|template0|template1|pgbouncer|ledger)$)[a-z][a-z0-9_]{0,47}
      accepted: at most 48 small letters, digits and _, beginning with a letter, other than postgres, template0, template1, pgbouncer and ledger
    extensions: {default: [], pattern: "[a-z][a-z0-9_-]{0,62}", accepted: "names of extensions, such as pg_trgm, vector or postgis"}
    pooling:
      default: session
      pattern: session|transaction
      accepted: session, which every application can use, or transaction, whose connections survive a switchover
  choices:
    port: {by: pooling, cases: {transaction: 6432, session: 6433}}
  values:
    url: postgresql://{username}:{password}@postgresql:5432/{database}
    jdbc_url: jdbc:postgresql://postgresql:5432/{database}?user={username}&password={password}
    host: postgresql
    port: "5432"
    database: "{database}"
    username: "{username}"
    password: "{password}"
  data:
    noun: database
    name: "{database}"
    keep: "{{database: {database}}}"
    rights: {former_databases: ["{database}"]}
  copy: {}
  # Clients share the prepared statements of a server connection, and those fail once their result has other columns.
  # The pooler's own socket needs no password.
  after_migration:
    command: >-
      timeout 20 docker exec postgresql-transaction-1 psql --no-psqlrc --host=/tmp
      --port=6434 --username=pgbouncer --dbname=pgbouncer --command=RECONNECT
    advice: >-
      If queries fail with "cached plan must not change result type", see "Migrations" in roles/postgresql/README.md.
  account: {name: "{username}", password: "{password}", database: "{database}", extensions: ["{extensions}"], state: "{state}"}
  boot_check: pgwire {username} {database}
  # Every member leads to the primary. One that is being drained answers 404, and keeps its connections.
  proxy:
    listen: 5432
    check:
      - option httpchk GET /ready
      - http-check disable-on-404
      - default-server port 8009 check-ssl
gate:
  start_time: true
  findings:
    - {code: PG_NO_PRIMARY, follows: self}
    - {code: PG_NO_LEADER, follows: self}
    - {code: PG_NO_SYNCHRONOUS_STANDBY, follows: self}
    - {code: PG_ETCD_QUORUM, follows: self}
    - {code: PG_ETCD_MEMBERS, fixed: true}
    - {code: PG_ASYNCHRONOUS, fixed: true}
    - {code: PG_PENDING_RESTART, fixed: true}
    - {code: PG_PAUSED, refuses: true, advice: "Run `docker exec postgresql-server-1 patronictl resume` on a member, and run again."}
    - code: PG_EXTENSION_MISSING
      refuses: true
      advice: Roll back only the application, with `corrente rollback APP`, or drop those extensions first.
    - {code: PG_TWO_PRIMARIES, refuses: true, advice: &recovery See docs/runbooks/postgresql-recovery.md.}
    - {code: PG_FOREIGN_DATA, refuses: true, advice: *recovery}
    - {code: PG_ETCD_SPLIT, refuses: true, advice: *recovery}
metrics:
  port: 9187
  further_ports: [8008]
  version: label_replace(pg_static, "version", "$1", "short_version", "([0-9]+[.][0-9]+).*")
alerts:
  - alert: PostgresqlNoPrimary
    expr: max by (tier) (patroni_primary) == 0
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: PostgreSQL has no primary, so applications can neither read nor write.
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlnoprimary
  # Without a replica the primary acknowledges no commit.
  - alert: PostgresqlReplicaMissing
    expr: sum by (tier) (patroni_postgres_streaming) == 0 and count by (tier) (up{tier="postgresql", port="8008"}) > 1
    for: 1m
    labels: {severity: critical}
    annotations:
      summary: No replica of PostgreSQL follows the primary, so writes wait.
      runbook_url: &replica https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlreplicamissing
  - alert: PostgresqlReplicaMissing
    expr: patroni_primary + patroni_postgres_streaming == 0
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: "PostgreSQL on {{ $labels.member }} does not follow the primary."
      runbook_url: *replica
  - alert: PostgresqlReplicaLagging
    expr: scalar(max(patroni_xlog_location) > 0) - (patroni_xlog_replayed_location > 0) > 256 * 2^20
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "PostgreSQL on {{ $labels.member }} is {{ $value | humanize1024 }}B behind the primary."
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlreplicalagging
  - alert: PostgresqlFailoverDisabled
    expr: max by (tier) (patroni_is_paused) == 1 or max by (tier) (patroni_failsafe_mode_is_active) == 1
    for: 10m
    labels: {severity: warning}
    annotations:
      summary: Patroni is paused or cannot reach etcd, so a lost primary would not be replaced.
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlfailoverdisabled
  # Fires at half of the limit, at which the server removes the log to protect its disk.
  - alert: PostgresqlWalAccumulating
    expr: >-
      max by (tier, slot_name) (pg_replication_slots_pg_wal_lsn_diff / on (member) group_left pg_settings_max_slot_wal_keep_size_bytes) > 0.5
    for: 2m
    labels: {severity: critical}
    annotations:
      summary: "The write-ahead log for {{ $labels.slot_name }} is not collected, and has reached {{ $value | humanizePercentage }} of its limit."
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlwalaccumulating
  - alert: PostgresqlConnectionsFull
    expr: sum by (tier, member) (pg_stat_database_numbackends) / max by (tier, member) (pg_settings_max_connections) > 0.85
    for: 5m
    labels: {severity: warning}
    annotations:
      summary: "PostgreSQL on {{ $labels.member }} uses {{ $value | humanizePercentage }} of its connections."
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlconnectionsfull
  # The exporter's name says seconds. The value is a number of transactions, and the server stops at about 2.1e9.
  - alert: PostgresqlWraparound
    expr: max by (tier, datname) (pg_database_wraparound_age_datfrozenxid_seconds) > 1e9
    for: 10m
    labels: {severity: critical}
    annotations:
      summary: "The database {{ $labels.datname }} has used half of its transaction IDs without a complete vacuum."
      runbook_url: https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md#postgresqlwraparound
backup:
  driver: postgresql
  schedule: "*:0/5"
  warning_minutes: 20
  critical_minutes: 40
  parts: names
  login: [{key: username, default: admin}, {key: password, variable: postgresql_admin_password}]
