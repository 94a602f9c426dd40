---
__postgresql_root: "{{ platform_root }}/postgresql"
# The image has an account for it, which PostgreSQL needs.
__postgresql_uid: 10050
# As in meta/tier.yml.
__postgresql_ports:
  server: 5432
  transaction: 6432
  session: 6433
  transaction_pooler: 6434
  session_pooler: 6435
  primary: 6436
  patroni: 8008
  router: 8009
  etcd: 2379
  etcd_peer: 2380
  etcd_health: 2381
  exporter: 9187
  restore: 5433
# By name, since AWX does not keep the order of a group and another order would be another release.
__postgresql_hosts: "{{ groups['postgresql'] | sort }}"
__postgresql_addresses: "{{ dict(__postgresql_hosts | zip(__postgresql_hosts | novacorrente.platform.addresses(hostvars))) }}"
__postgresql_backed_up: "{{ groups['backup'] | default([]) | length > 0 }}"

__postgresql_config: >-
  {{ postgresql_parameters | novacorrente.platform._postgresql_config(
       extensions=postgresql_extensions, locked=registry_locked | default({}),
       members=__postgresql_hosts | length, memory=postgresql_memory_limit,
       cpus=[postgresql_cpu_limit | float, platform_host_cpus | default(0) | int or postgresql_cpu_limit | float] | min,
       connections=postgresql_max_connections | int, wal_limit=postgresql_wal_keep_limit, ttl=postgresql_leader_ttl | int, backed_up=__postgresql_backed_up) }}

# One secret gives all of them, in a form that needs no quoting. A container gets only those that it needs.
__postgresql_passwords:
  member: "{{ (postgresql_member_password ~ ':member') | hash('sha256') }}"
  control: "{{ (postgresql_member_password ~ ':control') | hash('sha256') }}"
  pooler: "{{ (postgresql_member_password ~ ':pooler') | hash('sha256') }}"
  monitor: "{{ (postgresql_member_password ~ ':monitor') | hash('sha256') }}"
__postgresql_login:
  username: member{{ __platform_login }}
  password: "{{ __postgresql_passwords.member }}"
  control_password: "{{ __postgresql_passwords.control }}"

# How the modules reach the cluster. While a password changes, the member's running release has the one from before.
__postgresql_cluster:
  members: "{{ __postgresql_hosts | novacorrente.platform.members(hostvars, __postgresql_ports.server) }}"
  ports: "{{ __postgresql_ports | dict2items | selectattr('key', 'in', ['patroni', 'router', 'etcd', 'transaction_pooler', 'session_pooler']) | items2dict }}"
  login: "{{ __postgresql_login }}"
  login_file: "{{ __postgresql_root }}/current/secrets/login.json"
  tls_directory: "{{ __postgresql_root }}/live/tls"

__postgresql_users:
  - {name: "member{{ __platform_login }}", password: "{{ __postgresql_passwords.member }}", kind: superuser}
  - {name: "pooler{{ __platform_login }}", password: "{{ __postgresql_passwords.pooler }}", kind: pooler}
  - {name: "monitor{{ __platform_login }}", password: "{{ __postgresql_passwords.monitor }}", kind: monitor}
  - {name: admin, password: "{{ postgresql_admin_password }}", kind: superuser}
__postgresql_backup_users: "{{ [{'name': 'backup', 'password': backup_postgresql_password, 'kind': 'backup', 'database': 'ledger'}]
  if __postgresql_backed_up else [{'name': 'backup', 'state': 'absent'}] }}"
__postgresql_ended_users: "{{ ['member', 'pooler', 'monitor'] | product([__platform_other_login]) | map('join')
  | map('community.general.dict_kv', 'name') | map('combine', {'state': 'absent'}) | list if __platform_ended_logins else [] }}"

# The options of the modules that the engine and the task files call.
__postgresql_release_options:
  state: staged
  tier: postgresql
  root: "{{ platform_root }}"
  owner: "{{ __postgresql_uid }}"
  directories:
    - {path: "{{ __postgresql_root }}/data/server", mode: "0700"}
    - {path: "{{ __postgresql_root }}/data/etcd", mode: "0700"}
  images: ["{{ postgresql_image }}"]
  validate:
    - service: server
      command: [python3, -B, /etc/platform/check_release.py]
  # etcd and the exporter read their certificates for each connection.
  reload:
    - {service: server, signal: HUP}
    - {service: transaction, signal: HUP}
    - {service: session, signal: HUP}
    - service: router
      command: [python3, -B, /etc/platform/reload_router.py]
  hints:
    "Waiting for .* to answer": An empty member starts only when the others answer, see docs/runbooks/postgresql-recovery.md.

__postgresql_release_checks:
  _postgresql_image: "{{ __postgresql_image_options }}"
__postgresql_image_options:
  image: "{{ postgresql_image }}"
  directory: "{{ __postgresql_root }}"
  address: "{{ __postgresql_addresses[inventory_hostname] }}:{{ __postgresql_ports.server }}"
  extensions: >-
    {{ (postgresql_accounts | rejectattr('state', 'defined') | list
        + postgresql_accounts | selectattr('state', 'defined') | rejectattr('state', 'eq', 'absent') | list
        + query('novacorrente.platform.app_accounts', 'postgresql'))
       | selectattr('extensions', 'defined') | map(attribute='extensions') | flatten }}

__postgresql_gate_options:
  cluster: "{{ __postgresql_cluster }}"
  hand_over: "{{ platform_gate_hand_over | default(false) }}"

__postgresql_settle_options:
  cluster: "{{ __postgresql_cluster }}"
  config: "{{ __postgresql_config.shared }}"
  users: "{{ __postgresql_users + __postgresql_backup_users + __postgresql_ended_users + postgresql_accounts
    + query('novacorrente.platform.app_accounts', 'postgresql') }}"
  tracked: "{{ postgresql_accounts | map(attribute='name') | list }}"
  sync_timeout: "{{ postgresql_sync_timeout }}"
  complete: true
