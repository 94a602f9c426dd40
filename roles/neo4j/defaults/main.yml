---
# Each variable is documented in meta/argument_specs.yml.
neo4j_image: "{{ platform_images.neo4j }}"
neo4j_edition: community
neo4j_accept_license: false
neo4j_uid: 10040
neo4j_root: "{{ platform_root }}/neo4j"
neo4j_members: "{{ groups['neo4j'] | novacorrente.platform.addresses(hostvars) }}"
neo4j_memory_mib: "{{ __platform_catalog.neo4j.limits.neo4j_memory_mib | default(1024) | int }}"
# A quarter and 192 MiB are the JVM's own: code, threads, buffers of connections. The rest is shared by the heap and the pages of the store.
neo4j_heap_mib: "{{ ((neo4j_memory_mib | int * 3 // 4 - 192) // 2, 128) | max }}"
neo4j_page_cache_mib: "{{ (neo4j_memory_mib | int * 3 // 4 - 192 - neo4j_heap_mib | int, 16) | max }}"
neo4j_cpus: 2.0
neo4j_open_files: 40000
neo4j_tx_log_size: 16m
neo4j_tx_log_retention: 2 days 1G
neo4j_settings: {}
neo4j_jvm_options: []
neo4j_apoc: false

neo4j_users: "{{ __neo4j_outbox_users | selectattr('password') if __platform_outbox else [] }}"
__neo4j_outbox_users:
  - {name: "api{{ __platform_login }}", password: "{{ neo4j_api_password | default('') }}", roles: [reader]}
  - {name: "applier{{ __platform_login }}", password: "{{ neo4j_applier_password | default('') }}", roles: [architect]}
neo4j_constraints: "{{ __neo4j_outbox_constraints if __platform_outbox else [] }}"
__neo4j_outbox_constraints:
  - {name: insight_id, label: Insight, properties: [id]}
  - {name: outbox_id, label: Outbox, properties: [id]}
neo4j_indexes: []

neo4j_applier: "{{ inventory_hostname in __platform_catalog.applier.hosts | default([]) }}"
neo4j_outbox_members: "{{ groups['mongodb'] | default([]) | novacorrente.platform.addresses(hostvars) | map('regex_replace', '$', ':27017') | list }}"
neo4j_outbox_replica_set: "{{ __platform_mongodb_set_name }}"
neo4j_outbox_database: "{{ __platform_mongodb_database }}"
neo4j_outbox_username: "applier{{ __platform_login }}"
neo4j_outbox_password: "{{ mongodb_applier_password | default('') }}"
