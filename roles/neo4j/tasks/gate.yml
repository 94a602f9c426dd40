---
# Asks the gate of the tier. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of Neo4j
  novacorrente.platform.neo4j_gate:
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
  register: neo4j_gate
  # The driver is on the controller. Arguments hold a secret.
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  no_log: "{{ platform_secure_logging }}"
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
