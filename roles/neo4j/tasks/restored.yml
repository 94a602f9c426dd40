---
# Runs on all members after a restore of the outbox. The graph follows from its records, so it is rebuilt. The API has no relations until then.
- name: Empty the graph, which the appliers fill from the restored outbox
  ansible.builtin.include_tasks:
    file: "{{ 'rebuild_cluster.yml' if neo4j_edition == 'enterprise' else 'rebuild.yml' }}"
  vars:
    # The other members are rebuilt at the same time.
    neo4j_rebuild_compare: false
    __neo4j_only_empties: true
