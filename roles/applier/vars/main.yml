---
# SPDX-License-Identifier: GPL-3.0-or-later
__applier_entry:
  image: "{{ neo4j_applier_image }}"
  hosts: neo4j
  memory_mib: "{{ neo4j_applier_memory_mib }}"
  cpus: "{{ neo4j_applier_cpus }}"
  entrypoint: python3 -m
  command: app.applier
  # Its last poll has read the outbox, and has reached its member.
  health_command:
    [/.platform/busybox, sh, -c, "wget -q -Y off -O - http://127.0.0.1:9102/metrics | grep -q '^applier_up 1'"]
  # With two, the old one would apply the changes that show whether the new one can.
  strategy: stop_first
  stop_seconds: 40
  metrics_port: 9102
  uses:
    mongodb: {database: "{{ neo4j_outbox_database }}"}
    neo4j: {}
  env:
    NEO4J_EDITION: "{{ neo4j_edition }}"
    NEO4J_URIS: >-
      {{ neo4j_members | map('regex_replace', '^(.*)$', 'neo4j+s://\1:7687') | join(',')
         if neo4j_edition == 'enterprise' else 'bolt+s://' ~ __platform_ip ~ ':7687' }}
    NEO4J_USERNAME: "{{ __applier_user.name | default('${neo4j.username}') }}"
    NEO4J_CA_FILE: ${platform.ca_file}
    MONGODB_URI: "mongodb://{{ neo4j_outbox_members | join(',') }}/?replicaSet={{ neo4j_outbox_replica_set }}"
    MONGODB_USERNAME: "{{ neo4j_outbox_username if neo4j_outbox_password else '${mongodb.username}' }}"
    MONGODB_CA_FILE: ${platform.ca_file}
    MONGODB_DATABASE: "{{ neo4j_outbox_database }}"
  secrets:
    NEO4J_PASSWORD: "{{ __applier_user.password | default('${neo4j.password}') }}"
    MONGODB_PASSWORD: "{{ neo4j_outbox_password or '${mongodb.password}' }}"
  copies: {drill: false}

__applier_user: "{{ (neo4j_users | selectattr('name', 'eq', 'applier' ~ __platform_login) | list + [{}]) | first }}"
