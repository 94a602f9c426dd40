---
__backup_required_facts: [ansible_local]
# What facts.d/platform.fact of the role host tells; nothing before its first run.
__backup_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
__backup_packages: "{{ ([] if backup_programs_image else ['restic', 'restic-rest-server', 'rclone'])
  + ([] if host_pinned_clients | default(false) | bool else ['python3-pymongo', 'python3-redis'])
  + (['busybox-static', 'python3-jmespath'] if __backup_copies else [])
  + (['rsync'] if 'volumes' in __backup_tiers else [])
  + (['python3-psycopg2'] if 'postgresql' in __backup_tiers else []) }}"
__backup_lacks_packages: "{{ __backup_packages is not subset(__backup_local.packages | default([])) }}"
# A dry run on Debian 12 has not added the source of restic's server.
__backup_lacks_source: "{{ ansible_check_mode and __host_borrowed | default({}) is changed }}"

# Each host can run the copies of applications, since a standby tests releases while the first host is off.
__backup_copies: "{{ __platform_applications | length > 0 }}"

# A dry run on a bare host has not installed the server, nor made its user.
__backup_bare: "{{ ansible_check_mode and (__backup_installed is changed
  or (__backup_lacks_source and __backup_lacks_packages)
  or (backup_programs_image != '' and 'restic-rest-server.service' not in __backup_local.services | default([]))) }}"
__backup_user: "{{ 'root' if __backup_bare else 'restic-rest-server' }}"

__backup_port: 8440
__backup_server_settings: /etc/restic-rest-server/platform
# Read by the exporter, which the role prometheus provides.
__backup_metrics: /var/lib/platform-backup/metrics

# The tiers with a backup driver, from their descriptors.
__backup_tiers: "{{ lookup('novacorrente.platform._backups') }}"

# The settings of each driver of platform-backup. A driver takes them from the first member of its tier. Only those of present tiers are evaluated.
__backup_drivers:
  mongodb:
    image: "{{ platform_images.mongodb }}"
    members: "{{ __backup_tiers.mongodb.hosts | novacorrente.platform.members(hostvars, 27017) | map(attribute='address') | list }}"
    replica_set: "{{ hostvars[__backup_tiers.mongodb.hosts[0]].mongodb_set_name | default('platform') }}"
    database: "{{ hostvars[__backup_tiers.mongodb.hosts[0]].mongodb_database | default('platform') }}"
    username: backup
    password: "{{ backup_mongodb_password }}"
    base_hours: 24
    max_lag: 60
  minio:
    image: "{{ platform_images.minio }}"
    members: "{{ __backup_tiers.minio.hosts | novacorrente.platform.members(hostvars, 9000) | map(attribute='address') | list }}"
    region: "{{ hostvars[__backup_tiers.minio.hosts[0]].minio_region | default('us-east-1') }}"
    access_key: backup
    secret_key: "{{ backup_minio_secret_key }}"
    buckets: "{{ (backup_buckets + __backup_app_buckets) | unique }}"
    former: "{{ __backup_former | selectattr('tier', 'eq', 'minio') | map(attribute='name') | unique }}"
    unversioned: "{{ __backup_minio_buckets | selectattr('versioning', 'defined') | rejectattr('versioning') | map(attribute='name') | union(['ledger'])
      | sort }}"
    ledger: ledger
    declared: "{{ __backup_minio_buckets | map(attribute='name') | union(['probe']) | sort }}"
  redis:
    image: "{{ platform_images.redis }}"
    sentinels: "{{ __backup_tiers.redis.hosts | novacorrente.platform.members(hostvars, 26379) | map(attribute='address') | list }}"
    master: queue
    modules: "{{ hostvars[__backup_tiers.redis.hosts[0]].redis_modules | default([]) }}"
    username: backup
    password: "{{ backup_redis_password }}"
  neo4j:
    image: "{{ platform_images.neo4j }}"
    edition: "{{ hostvars[__backup_tiers.neo4j.hosts[0]].neo4j_edition | default('community') }}"
    license: "{{ hostvars[__backup_tiers.neo4j.hosts[0]].neo4j_accept_license | default(false) | bool | ternary('yes', 'no') }}"
    memory_mib: "{{ hostvars[__backup_tiers.neo4j.hosts[0]].neo4j_memory_mib | default(1024) | int }}"
    direct: "{{ not __backup_tiers.neo4j.follows }}"
    members: "{{ __backup_tiers.neo4j.hosts | novacorrente.platform.members(hostvars, 6362) | map(attribute='address') | list }}"
    agents: "{{ __backup_members | novacorrente.platform.members(hostvars, __backup_member_port) | map(attribute='address') | list }}"
    base_hours: 24
  postgresql:
    image: "{{ hostvars[__backup_tiers.postgresql.hosts[0]].postgresql_image | default(platform_images.postgresql) }}"
    members: "{{ __backup_tiers.postgresql.hosts | novacorrente.platform.members(hostvars, 5432) | map(attribute='address') | list }}"
    patroni_port: 8008
    restore_port: 5433
    # Of the throw-away server, which needs the same libraries to read the data.
    port: 5432
    libraries: >-
      {%- set member = hostvars[__backup_tiers.postgresql.hosts[0]] -%}
      {%- set added = (registry_locked.postgresql.added | default({})).values() | list -%}
      {{ [member.postgresql_parameters.shared_preload_libraries | default(''),
          (added + member.postgresql_extensions | default([])) | map(attribute='preload', default=[]) | list]
         | flatten | select | unique | join(',') }}
    username: backup
    password: "{{ backup_postgresql_password }}"
    base_hours: 24
  volumes:
    apps: "{{ __backup_tiers.volumes.applications }}"
    members: "{{ __backup_tiers.volumes.members }}"
    callers: "{{ __backup_tiers.volumes.callers }}"
    former: "{{ __backup_former | selectattr('tier', 'eq', 'volumes') | map(attribute='name') | unique }}"
    agents: "{{ dict(__backup_tiers.volumes.hosts | zip(__backup_tiers.volumes.hosts
      | novacorrente.platform.members(hostvars, __platform_catalog.volume_backup.ports[0].port) | map(attribute='address'))) }}"
    certificate: "{{ __backup_server_settings }}/tls.crt"
    key: "{{ __backup_server_settings }}/tls.key"
# A drill starts the example API on the restored data.
__backup_example: "{{ {'api': {'image': backup_example_image}} if backup_example_image else {} }}"

__backup_minio_buckets: "{{ hostvars[__backup_tiers.minio.hosts[0]].minio_buckets
  | default([{'name': 'bronze'}, {'name': 'silver'}, {'name': 'gold'}] if __platform_example else [])
  if 'minio' in __backup_tiers else [] }}"
# The data that no application has any more.
__backup_former: "{{ (__backup_local.former | default({})).values() | map(attribute='data') | flatten }}"
__backup_app_buckets: "{{ query('novacorrente.platform.app_accounts', 's3') | selectattr('state', 'eq', 'present') | map(attribute='buckets') | flatten }}"

# Whether the graph has a backup of its own, and the members of Neo4j that run platform-neo4j.
__backup_graph: "{{ __backup_tiers.neo4j.scheduled | default(false) }}"
__backup_members: "{{ __backup_tiers.neo4j.hosts if __backup_graph and not __backup_tiers.neo4j.follows else [] }}"
__backup_member_port: 6363

# Its own repository first: a restore asks it before the others.
__backup_repositories: >-
  {{ ([inventory_hostname] + (groups['backup'] | reject('equalto', inventory_hostname) | list)) | novacorrente.platform.members(hostvars, __backup_port)
     | map(attribute='address') | map('regex_replace', '^(.*)$', 'rest:https://\1/backup') | list }}
# The hosts' repositories in the order in which they take over. A single host needs no such setting.
__backup_hosts: >-
  {{ {'backup_hosts': groups['backup'] | novacorrente.platform.members(hostvars, __backup_port)
        | map(attribute='address') | map('regex_replace', '^(.*)$', 'rest:https://\1/backup') | list}
     if groups['backup'] | length > 1 else {} }}
# Of the tiers that have a scheduled backup.
__backup_scheduled: "{{ __backup_tiers | dict2items | selectattr('value.scheduled') }}"
__backup_schedules: "{{ dict(__backup_scheduled | map(attribute='key') | zip(__backup_scheduled | map(attribute='value.schedule')))
  | combine(backup_schedules) }}"
# The stores that are backed up at one moment: those with data of their own, and without a schedule of their own.
__backup_together: "{{ __backup_scheduled | rejectattr('value.follows') | map(attribute='key')
  | reject('in', backup_schedules) | list }}"

# Old snapshots are removed by each host, as nobody else may.
# With `__backup_only_reads`, the stores have not started yet.
__backup_timers: >-
  {{ [] if backup_paused | bool or __backup_only_reads is defined
     else ['platform-backup-prune.timer', 'platform-backup-room.timer']
     + (['platform-backup-copies.timer'] if __backup_copies else [])
     + ((__backup_scheduled | map(attribute='key') | map('regex_replace', '^(.*)$', 'platform-backup@\1.timer') | list)
        + (['platform-backup-base.timer'] if 'mongodb' in __backup_tiers else [])
        + (['platform-backup-together.timer'] if __backup_together | length > 1 else [])
        + (['platform-backup-wal.timer'] if 'postgresql' in __backup_tiers else [])
        + ['platform-backup-ledger.timer', 'platform-backup-drill.timer'] if __backup_scheduled else []) }}
__backup_services: "{{ ['restic-rest-server.service'] + __backup_timers }}"

# What a job may do: it runs the clients of the systems by the engine, and removes old snapshots as the server's user. The rest is closed to mistakes; who may
# ask the engine is root.
__backup_confined: |-
  NoNewPrivileges=yes
  CapabilityBoundingSet=CAP_CHOWN CAP_DAC_OVERRIDE CAP_FOWNER CAP_KILL CAP_SETGID CAP_SETUID
  ProtectSystem=strict
  ReadWritePaths={{ backup_directory }} {{ __backup_metrics }}
  ProtectHome=read-only
  PrivateTmp=yes
  PrivateDevices=yes
  ProtectKernelTunables=yes
  ProtectKernelModules=yes
  ProtectKernelLogs=yes
  ProtectControlGroups=yes
  ProtectClock=yes
  ProtectHostname=yes
  RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
  RestrictNamespaces=yes
  RestrictRealtime=yes
  RestrictSUIDSGID=yes
  LockPersonality=yes
  SystemCallArchitectures=native
  SystemCallFilter=@system-service
  UMask=0077
  TasksMax=512
  MemoryMax={{ backup_memory_max }}
  # Whatever else the host does goes first.
  Nice=10
  IOSchedulingClass=idle

# The schedule of each tier's timer, by the path of its file.
__backup_schedule_text: "# Managed by Ansible, collection novacorrente.platform: changes made here are overwritten.\n[Timer]\nOnCalendar={}\n"
__backup_schedule_files: >-
  {%- set found = namespace(files={}) -%}
  {%- for name in __backup_scheduled | map(attribute='key') -%}
  {%- set found.files = found.files | combine({'etc/systemd/system/platform-backup@' ~ name ~ '.timer.d/schedule.conf':
                                               __backup_schedule_text.format(__backup_schedules[name])}) -%}
  {%- endfor -%}
  {{ found.files }}
# Files with a schedule, and what finds a wrong one before any file is written.
__backup_checked: "{{ __backup_schedule_files | list
  + ['etc/systemd/system/platform-backup-prune.timer', 'etc/systemd/system/platform-backup-drill.timer'] }}"
__backup_check_schedule: [/bin/sh, -c, 'systemd-analyze calendar "$(sed -n s/^OnCalendar=//p "$0")"', "%s"]

# What goes into escrow: every secret by its name, whatever file the inventory keeps it in, all else that is in its vault, the directory of the CA, and the
# inventory with its images' digests. The vault only tells names here, as its values may be encrypted each by itself.
__backup_escrow: >-
  {%- set found = namespace(secrets={}) -%}
  {%- set vault = lookup('ansible.builtin.file', __backup_vault) | replace('!vault', '') | from_yaml if __backup_vault is ansible.builtin.exists else {} -%}
  {%- for name in query('novacorrente.platform._secret_names', 'optional') + vault | list -%}
  {%- for host in groups['all'] if name not in found.secrets and hostvars[host][name] is defined -%}
  {%- set found.secrets = dict(found.secrets, **{name: hostvars[host][name]}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ lookup('novacorrente.platform._state', 'archives') | combine({'secrets': found.secrets}) | to_json(sort_keys=true) }}
__backup_inventory: "{{ lookup('novacorrente.platform._state', 'inventory') }}"
__backup_vault: "{{ __backup_inventory }}/group_vars/all/vault.yml"

__backup_later_packages:
  names: "{{ __backup_packages if 'backup' in group_names else [] }}"
  idle: {restic-rest-server: [restic-rest-server.service]}

# The trees of files that read the applications. If only those have changed, the engine writes the trees that are due.
__backup_due_trees: "{{ ['backup'] if 'backup' in group_names else [] }}"
__backup_app_trees:
  backup:
    before:
      - name: backup-private
        tree: private
        owner: "{{ __backup_user }}"
        group: "{{ __backup_user }}"
        mode: "0400"
        reactions:
          - paths: [.]
            command: [systemctl, try-restart, restic-rest-server.service]
    program: backup
    files_from: __backup_schedule_files
    modes:
      etc/platform-backup/settings.json: "0600"
      etc/platform-backup/neo4j/private.key: "0600"
    directories:
      # The server's user has to pass.
      - path: "{{ backup_directory }}"
        mode: "0711"
      - path: "{{ backup_directory }}/repositories"
        owner: "{{ __backup_user }}"
        mode: "0700"
      - path: "{{ __backup_metrics }}"
    validate: "{{ __backup_checked | product([__backup_check_schedule]) | community.general.dict }}"
    reactions:
      - paths: [^/etc/systemd/system/]
        command: [systemctl, daemon-reload]
      - paths: [/restic-rest-server\.service\.d/]
        command: [systemctl, try-restart, restic-rest-server.service]
      - paths: ['\.timer']
        command: [systemctl, try-restart, platform-backup*.timer]
      # The services cannot write the bytecode, and would compile the program every minute.
      - paths: [/platform_backup/]
        command: [/usr/bin/python3, -I, -m, compileall, -qf, /usr/local/lib/platform/programs/platform_backup]
      - paths: [/platform_backup/, /settings\.json$, /platform-backup-wal\.service$]
        command: [systemctl, try-restart, platform-backup-wal.service]
