---
# SPDX-License-Identifier: GPL-3.0-or-later
# Empties a Neo4j Community member and rebuilds it from the outbox in MongoDB. The example API accepts writes throughout.
#   ansible-playbook playbooks/neo4j_rebuild.yml -i inventories/prod -e neo4j_rebuild_member=data5
#   ansible-playbook playbooks/neo4j_rebuild.yml -i inventories/prod -e neo4j_rebuild_member=data5 -e neo4j_rebuild_from=data6
# Options:
# - `neo4j_rebuild_member` (required): the host to rebuild.
# - `neo4j_rebuild_from`: start from a dump of this member, instead of the first outbox record. That member stops for the dump, which is refused unless a
#   third member serves.
# - `neo4j_rebuild_outage`: `true` allows the dump without a third member. Reads of the graph then get HTTP 503.
- name: Check the options
  import_playbook: internal/options.yml
  vars: {options_needed: [neo4j_rebuild_member]}

- name: Rebuild a member of Neo4j
  hosts: "{{ neo4j_rebuild_member }}"
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Rebuild the member
      ansible.builtin.include_role:
        name: novacorrente.platform.neo4j
        tasks_from: rebuild.yml
        rolespec_validate: false
