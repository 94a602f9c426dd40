---
# All members of the set, as the facts of their hosts make them. What a host does not say is as in defaults/main.yml.
__mongodb_members: >-
  {%- set found = namespace(members=[]) -%}
  {%- for name in groups['mongodb'] -%}
  {%- set host = hostvars[name] -%}
  {%- set votes = host.mongodb_votes | default(1) | int -%}
  {%- set hidden = host.mongodb_hidden | default(false) | bool -%}
  {%- set delay = host.mongodb_delay | default(0) | int -%}
  {%- set found.members = found.members + [{
    'host': ([name] | novacorrente.platform.addresses(hostvars) | first) ~ ':27017',
    'priority': host.mongodb_priority | default(0 if hidden or delay or not votes else 1) | float,
    'votes': votes,
    'hidden': hidden,
    'delay': delay,
    'oplog_mb': host.mongodb_oplog_mb | default(2048) | int,
    'tags': {'zone': host.platform_zone} if host.platform_zone | default('') else {},
  }] -%}
  {%- endfor -%}
  {{ found.members }}

# A preset has a login of its own while the vault has its password. Otherwise it has that of any application.
__mongodb_has_api: "{{ __platform_example_api and mongodb_api_password is defined }}"
__mongodb_has_applier: "{{ __platform_example_api and mongodb_applier_password is defined }}"
__mongodb_example_roles:
  - name: applier
    privileges:
      - resource: {db: "{{ mongodb_database }}", collection: outbox}
        actions: [find]
__mongodb_probe_roles:
  - name: platform-probe
    privileges:
      - resource: {db: "{{ mongodb_database }}", collection: probe}
        actions: [find, insert, update]
__mongodb_example_indexes:
  - {database: "{{ mongodb_database }}", collection: insights, name: newest, keys: [{created: -1}, {_id: -1}]}
  - {database: "{{ mongodb_database }}", collection: insights, name: by_word, keys: [{words: 1}, {created: -1}, {_id: -1}]}
  - {database: "{{ mongodb_database }}", collection: insights, name: by_tag, keys: [{tags: 1}, {created: -1}, {_id: -1}]}
  - {database: "{{ mongodb_database }}", collection: insights, name: by_table, keys: [{table: 1}, {created: -1}, {_id: -1}]}
  - {database: "{{ mongodb_database }}", collection: insights, name: pending, keys: [{pending.change_id: 1}], sparse: true}
  - {database: "{{ mongodb_database }}", collection: insights, name: buried, keys: [{buried: 1}], sparse: true}
  - {database: "{{ mongodb_database }}", collection: outbox, name: change_id, keys: [{change_id: 1}], unique: true}

# The options of the modules that the engine and the task files call.
__mongodb_release_options:
  state: staged
  tier: mongodb
  root: "{{ platform_root }}"
  owner: "{{ mongodb_uid }}"
  directories:
    - path: "{{ mongodb_root }}/data"
  images: ["{{ mongodb_image }}"]
  reload:
    - service: mongodb
      # On the host: the image has no client of which all images can be sure.
      host_command: [/usr/bin/python3, config/rotate-certificates.py, "{{ __platform_ip }}"]

__mongodb_gate_options:
  members: "{{ groups['mongodb'] | novacorrente.platform.members(hostvars, 27017) }}"
  # Not as a user: a member that is delayed or new has none yet, and a password may just be changing.
  key_file: "{{ mongodb_root }}/current/secrets/keyfile"
  ca_file: "{{ mongodb_root }}/live/tls/ca.crt"

__mongodb_settle_options:
  set_name: "{{ mongodb_set_name }}"
  ca_file: "{{ mongodb_root }}/live/tls/ca.crt"
  key_file: "{{ mongodb_root }}/current/secrets/keyfile"
  members: "{{ mongodb_members }}"
  settings: "{{ mongodb_replication_settings }}"
  roles: "{{ mongodb_roles }}"
  users: "{{ mongodb_users + query('novacorrente.platform.app_accounts', 'mongodb')
    + (__platform_people | novacorrente.platform._people_accounts('mongodb')).users
    + __platform_ended_logins | map('community.general.dict_kv', 'name') | map('combine', {'state': 'absent'}) | list }}"
  tracked: "{{ mongodb_users | map(attribute='name') | reject('in', __platform_own_logins) | list }}"
  indexes: "{{ mongodb_indexes }}"
  profilers: "{{ mongodb_profilers }}"
  sync_timeout: "{{ mongodb_sync_timeout }}"
