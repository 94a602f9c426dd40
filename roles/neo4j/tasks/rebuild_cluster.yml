---
# Called by playbooks/restore.yml on all members of an Enterprise cluster, after a restore of MongoDB. Can be interrupted and repeated.
# The outbox has every change of the graph, so that an empty one becomes what was restored. A seed from the graph's own backup would end elsewhere than MongoDB.
- name: Rebuild the graph of the cluster
  # Otherwise it does not follow from MongoDB.
  when: neo4j_applier | bool
  block:
    - name: Stop the appliers, as two would make the same node while there are no constraints
      ansible.builtin.include_tasks: rebuild_stop_appliers.yml

    # https://neo4j.com/docs/operations-manual/5/database-administration/standard-databases/create-databases/: constraints go as well.
    - name: Replace the graph by an empty one
      ansible.builtin.command:
        argv:
          - docker
          - compose
          - --project-name=neo4j
          - exec
          - -T
          - neo4j
          - bash
          - -c
          - >-
            NEO4J_PASSWORD=$(cat) cypher-shell --address=neo4j+ssc://{{ __platform_ip }}:7687 --username=neo4j --database=system
            'CREATE OR REPLACE DATABASE neo4j WAIT'
        stdin: "{{ neo4j_password }}"
      changed_when: true
      no_log: "{{ platform_secure_logging }}"
      run_once: true

    - name: Configure users and constraints
      ansible.builtin.include_tasks: settle.yml
      run_once: true

    - name: Start the appliers
      ansible.builtin.command:
        argv: "{{ ['docker', 'start'] + __neo4j_appliers.stdout_lines }}"
      changed_when: true
      when: __neo4j_appliers.stdout_lines | length > 0
