---
# What the rebuild of a member is asked for (playbooks/neo4j_rebuild.yml says it), and what follows from that.
__neo4j_from: "{{ neo4j_rebuild_from | default('') }}"
__neo4j_others: "{{ groups['neo4j'] | default([]) | difference([inventory_hostname]) }}"
__neo4j_serving: "{{ __neo4j_others | difference([__neo4j_from]) }}"
# After a restore of MongoDB all members are built anew at once, and there is nobody to compare with.
__neo4j_compare: "{{ __neo4j_others | length > 0 and neo4j_rebuild_compare | default(true) }}"
__neo4j_aside: "{{ neo4j_root }}/data/.aside"
__neo4j_dump: "{{ neo4j_root }}/dump"
# Changes that a member may be behind and still be read; the API's own limit.
__neo4j_close: 100

# The version of the server, if the lock file has it.
__neo4j_version: >-
  {{ registry_locked.neo4j.version | default('0') if neo4j_image == platform_images.neo4j | default('') else '0' }}

# Where the official images have APOC Core. The server would start without it, and say nothing.
__neo4j_labs: /var/lib/neo4j/labs
__neo4j_apoc_check:
  service: neo4j
  command:
    - sh
    - -c
    - >-
      ls {{ __neo4j_labs }}/apoc-*-core.jar ||
      { echo neo4j_apoc is true, and the image has no APOC.
      Accepted is an official image, or images/neo4j. >&2; false; }

# Where gates read the newest number of the outbox.
__neo4j_gate_outbox:
  uri: "mongodb://{{ neo4j_outbox_members | join(',') }}/?replicaSet={{ neo4j_outbox_replica_set }}"
  database: "{{ neo4j_outbox_database }}"
  # The applier's own login may be one that MongoDB gets later in the same run.
  username: "{{ 'admin' if mongodb_admin_password is defined else neo4j_outbox_username }}"
  password: "{{ mongodb_admin_password | default(neo4j_outbox_password) }}"

__neo4j_find_appliers: >-
  docker ps --quiet --filter=label=novacorrente.tier=applier --filter=label=com.docker.compose.service=app
# Runs the applier's command line, whose arguments follow, in its container.
__neo4j_ask_applier:
  - sh
  - -c
  - >-
    exec docker exec "$({{ __neo4j_find_appliers }} | head -n 1)"
    /.platform/busybox sh /.platform/launch.sh python3 -m app.applier "$@"
  - applier
# The appliers are rolled out after Neo4j, so its gate cannot wait for one that does not run yet.
__neo4j_appliers_run: >-
  {{ groups['neo4j'] | map('extract', hostvars, 'app_applier_release') | map('default', {})
     | selectattr('state', 'defined') | selectattr('state', 'eq', 'new') | list | length == 0 }}

# The options of the modules that the engine and the task files call.
__neo4j_release_options:
  state: staged
  tier: neo4j
  root: "{{ platform_root }}"
  owner: "{{ neo4j_uid }}"
  directories:
    - path: "{{ neo4j_root }}/data"
    - path: "{{ neo4j_root }}/logs"
  images: "{{ [neo4j_image] }}"
  validate: "{{ [__neo4j_apoc_check] if neo4j_apoc | bool else [] }}"

__neo4j_gate_options:
  edition: "{{ neo4j_edition }}"
  members: "{{ groups['neo4j'] | novacorrente.platform.members(hostvars, 7687) }}"
  password: "{{ neo4j_password }}"
  # A new one is settled when all members have had their turn.
  previous_password: "{{ neo4j_previous_password | default(omit) }}"
  ca_file: "{{ platform_pki_dir }}/ca.crt"
  outbox: "{{ __neo4j_gate_outbox if neo4j_applier | bool and __neo4j_appliers_run else omit }}"
  # A restart of the only member is an outage. The plan announces it.
  min_available: "{{ 0 if groups['neo4j'] | length == 1 else omit }}"
  # Seconds. The first question that a Java machine is asked after its start takes several where the processors are busy.
  timeout: 15

__neo4j_settle_options:
  members: "{{ neo4j_members | reject('in', __neo4j_silent) | map('regex_replace', '$', ':7687') | list }}"
  edition: "{{ neo4j_edition }}"
  ca_certificate: "{{ platform_ca_certificate }}"
  password: "{{ neo4j_password }}"
  previous_password: "{{ neo4j_previous_password | default(omit) }}"
  users: "{{ __neo4j_present + (__platform_people | novacorrente.platform._people_accounts('neo4j ' ~ neo4j_edition)).users
    + __platform_ended_logins | map('community.general.dict_kv', 'name') | map('combine', {'state': 'absent'}) | list }}"
  tracked: "{{ neo4j_users | map(attribute='name') | reject('in', __platform_own_logins) | list }}"
  constraints: "{{ neo4j_constraints }}"
  indexes: "{{ neo4j_indexes }}"
# The role architect reads and writes data, indexes and constraints.
__neo4j_all: "{{ neo4j_users + query('novacorrente.platform.app_accounts', 'neo4j') | map('combine', {'roles': ['architect']}) }}"
# Community has no roles.
__neo4j_present: "{{ __neo4j_all if neo4j_edition == 'enterprise' else __neo4j_all | map('combine', {'roles': []}) | list }}"
# A host that is lost does not keep the others from what they need. Outside of a rollout nobody was asked.
__neo4j_silent: "{{ __neo4j_planned | dict2items | selectattr('value.state', 'eq', 'silent') | map(attribute='key')
  | novacorrente.platform.addresses(hostvars) }}"
__neo4j_planned: "{{ rollout.plan.tiers.neo4j.members | default({}) }}"
