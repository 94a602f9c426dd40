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
