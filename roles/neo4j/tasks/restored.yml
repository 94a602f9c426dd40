---
# Runs on all members after a restore of the outbox. The graph follows from its records, so it is rebuilt. The API has no relations until then.
- name: Check that no applier runs, and that no earlier rebuild was interrupted
  ansible.builtin.shell: test ! -e {{ __neo4j_aside | quote }} && test -z "$({{ __neo4j_find_appliers }})"
  register: __neo4j_idle
  changed_when: false
  failed_when: false
  when: neo4j_edition == 'community' and neo4j_applier | bool

# If this fails, the restart below empties the graph.
- name: Delete a small graph while the server runs
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform._neo4j_empty:
    member: "{{ [inventory_hostname] | novacorrente.platform.addresses(hostvars) | first }}:7687"
    ca_certificate: "{{ platform_ca_certificate }}"
    password: "{{ neo4j_password }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  vars:
    ansible_become: false
    ansible_pipelining: true
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
  register: __neo4j_emptied
  failed_when: false
  when: __neo4j_idle.rc | default(1) == 0

- name: Empty the graph, which the appliers fill from the restored outbox
  ansible.builtin.include_tasks:
    file: "{{ 'rebuild_cluster.yml' if neo4j_edition == 'enterprise' else 'rebuild.yml' }}"
  vars:
    # The other members are rebuilt at the same time.
    neo4j_rebuild_compare: false
    __neo4j_only_empties: true
  when: __neo4j_emptied is not changed
