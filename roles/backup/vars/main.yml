---
__backup_required_facts: [ansible_local]
# What facts.d/platform.fact of the role host tells; nothing before its first run.
__backup_local: "{{ ansible_facts.ansible_local.platform | default({}) }}"
__backup_packages: [restic, restic-rest-server, rclone, python3-pymongo, python3-redis]

# The package files/platform_backup, as the module files takes it.
__backup_sources: "{{ query('ansible.builtin.fileglob', role_path ~ '/files/platform_backup/*.py') | sort }}"
__backup_program: >-
  {{ dict(__backup_sources | map('regex_replace', '^.*/', 'usr/local/lib/platform/platform_backup/') | zip(__backup_sources))
     | dict2items(key_name='path', value_name='src') }}

# The first host fetches the backups, the others keep copies.
__backup_fetches: "{{ inventory_hostname == groups['backup'][0] }}"

# The package's user. A dry run on a bare host does not have it.
__backup_user: "{{ 'root' if ansible_check_mode and __backup_installed is changed else 'restic-rest-server' }}"

__backup_port: 8440
__backup_server_settings: /etc/restic-rest-server/platform
# Read by the exporter, which the role prometheus provides.
__backup_metrics: /var/lib/platform-backup/metrics

# How each system is reached, by the group without which there is none. Its settings are those of its first member.
__backup_systems:
  mongodb:
    image: "{{ platform_images.mongodb | default('') }}"
    members: "{{ groups['mongodb'] | default([]) | novacorrente.platform.members(hostvars, 27017) | map(attribute='address') | list }}"
    replica_set: "{{ hostvars[__backup_first.mongodb].mongodb_set_name | default('platform') }}"
    database: "{{ hostvars[__backup_first.mongodb].mongodb_database | default('platform') }}"
    username: backup
    password: "{{ backup_mongodb_password }}"
    base_hours: 24
    max_lag: 60
  minio:
    image: "{{ platform_images.minio | default('') }}"
    members: "{{ groups['minio'] | default([]) | novacorrente.platform.members(hostvars, 9000) | map(attribute='address') | list }}"
    region: "{{ hostvars[__backup_first.minio].minio_region | default('us-east-1') }}"
    access_key: backup
    secret_key: "{{ backup_minio_secret_key }}"
    buckets: "{{ backup_buckets }}"
    unversioned: "{{ hostvars[__backup_first.minio].minio_buckets | default([]) | selectattr('versioning', 'defined') | rejectattr('versioning')
      | map(attribute='name') | union(['ledger']) }}"
    ledger: ledger
  redis:
    image: "{{ platform_images.redis | default('') }}"
    sentinels: "{{ groups['redis'] | default([]) | novacorrente.platform.members(hostvars, 26379) | map(attribute='address') | list }}"
    master: queue
    username: backup
    password: "{{ backup_redis_password }}"
  # Only Enterprise has backups of its own.
  neo4j:
    image: "{{ platform_images.neo4j | default('') }}"
    edition: "{{ hostvars[__backup_first.neo4j].neo4j_edition | default('community') }}"
    license: "{{ hostvars[__backup_first.neo4j].neo4j_accept_license | default(false) | bool | ternary('yes', 'no') }}"
    members: "{{ groups['neo4j'] | default([]) | novacorrente.platform.members(hostvars, 6362) | map(attribute='address') | list }}"
    base_hours: 24
  api:
    image: "{{ platform_images.api | default('') }}"
__backup_graph: "{{ __backup_systems.neo4j.edition == 'enterprise' }}"
__backup_first: >-
  {%- set first = {} -%}
  {%- for group in ['mongodb', 'minio', 'neo4j'] -%}
  {%- set _ = first.update({group: (groups[group] | default([]) + groups['all']) | first}) -%}
  {%- endfor -%}
  {{ first }}
__backup_present: "{{ __backup_systems.keys() | intersect(groups | dict2items | selectattr('value') | map(attribute='key')) }}"

# Its own repository first: a restore asks it before the others.
__backup_repositories: >-
  {{ ([inventory_hostname] + (groups['backup'] | reject('equalto', inventory_hostname) | list)) | novacorrente.platform.members(hostvars, __backup_port)
     | map(attribute='address') | map('regex_replace', '^(.*)$', 'rest:https://\1/backup') | list }}
__backup_schedules: "{{ {'mongodb': '*:0/5', 'redis': '*:0/5', 'minio': '*:0/15', 'neo4j': '*:0/15'} | combine(backup_schedules) }}"
__backup_keep: "{{ {'all_hours': 48, 'hourly_days': 7, 'daily_days': 30, 'weekly_days': 90} | combine(backup_keep) }}"

# Old snapshots are removed by each host, as nobody else may.
__backup_timers: >-
  {{ [] if backup_paused | bool else ['platform-backup-prune.timer']
     + ((__backup_present | intersect(__backup_schedules.keys()) | difference([] if __backup_graph else ['neo4j'])
         | map('regex_replace', '^(.*)$', 'platform-backup@\1.timer') | list)
        + (['platform-backup-base.timer'] if 'mongodb' in __backup_present else [])
        + ['platform-backup-ledger.timer', 'platform-backup-drill.timer'] if __backup_fetches else []) }}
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

# Files with a schedule, and what finds a wrong one before any file is written.
__backup_scheduled:
  - etc/systemd/system/platform-backup@mongodb.timer.d/schedule.conf
  - etc/systemd/system/platform-backup@redis.timer.d/schedule.conf
  - etc/systemd/system/platform-backup@minio.timer.d/schedule.conf
  - etc/systemd/system/platform-backup@neo4j.timer.d/schedule.conf
  - etc/systemd/system/platform-backup-prune.timer
  - etc/systemd/system/platform-backup-drill.timer
__backup_check_schedule: [/bin/sh, -c, 'systemd-analyze calendar "$(sed -n s/^OnCalendar=//p "$0")"', "%s"]

# What goes into escrow: every secret by its name, whatever file the inventory keeps it in, all else that is in its vault, the directory of the CA, and the
# inventory with its images' digests. The vault only tells names here, as its values may be encrypted each by itself.
__backup_escrow: >-
  {%- set found = {} -%}
  {%- set vault = lookup('ansible.builtin.file', __backup_vault) | replace('!vault', '') | from_yaml if __backup_vault is ansible.builtin.exists else {} -%}
  {%- for name in query('novacorrente.platform.secret_names', 'optional') + vault | list -%}
  {%- for host in groups['all'] if name not in found and hostvars[host][name] is defined -%}
  {%- set _ = found.update({name: hostvars[host][name]}) -%}
  {%- endfor -%}
  {%- endfor -%}
  {{ {'secrets': found,
      'pki': lookup('ansible.builtin.pipe', __backup_escrow_pki), 'inventory': lookup('ansible.builtin.pipe', __backup_escrow_inventory)}
     | to_json(sort_keys=true) }}
__backup_vault: "{{ inventory_dir }}/group_vars/all/vault.yml"
__backup_escrow_pki: >-
  tar --create --sort=name --mtime=@0 --exclude=./escrow-*.age --directory={{ platform_pki_dir | quote }} . | base64 --wrap=0
# Without what a run writes beside it, and what is too large to be an inventory.
__backup_escrow_inventory: >-
  cd {{ inventory_dir | quote }} && find . -path ./pki -prune -o -path ./reports -prune -o -name '.?*' -prune -o -type f -size -1024k
  ! -name '*.age' ! -name verified_backup.json -print0 | sort --zero-terminated
  | tar --create --mtime=@0 --owner=0 --group=0 --null --files-from=- | base64 --wrap=0
__backup_escrow_local: "{{ platform_pki_dir }}/escrow-{{ (__backup_escrow | hash('sha256'))[:16] }}.age"
