---
# Empty a member of Neo4j Community and build it anew, from number 0 of the outbox or from a dump of another member and what came after it.
#   ansible-playbook playbooks/neo4j_rebuild.yml -i inventories/prod -e neo4j_rebuild_member=data5
#   ansible-playbook playbooks/neo4j_rebuild.yml -i inventories/prod -e neo4j_rebuild_member=data5 -e neo4j_rebuild_from=data6
# Community writes a dump of a stopped database only. The member that gives it is therefore away for a moment, which is refused unless a third
# one serves meanwhile; -e neo4j_rebuild_outage=true accepts that reads of the graph then answer 503. Changes are accepted all the time.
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
