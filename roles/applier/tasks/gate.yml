---
# Checks that the members of Neo4j follow the outbox. The question (phase, target, ...) comes by module_defaults of group/novacorrente.platform.gates.
- name: Ask the gate of the appliers
  novacorrente.platform.neo4j_gate:
    subject: applier
    members: "{{ __platform_catalog.applier.hosts | novacorrente.platform.members(hostvars, 7687) }}"
    password: "{{ neo4j_password }}"
    previous_password: "{{ neo4j_previous_password | default(omit) }}"
    ca_file: "{{ platform_pki_dir }}/ca.crt"
    outbox: "{{ __neo4j_gate_outbox }}"
    # Neo4j is rolled after the appliers, so they cannot wait for a member that this rollout starts or repairs.
    min_available: "{{ 0 if __neo4j_staged | selectattr('1.state', 'in', ['new', 'drifted']) | length > 0 else omit }}"
    timeout: 15
  register: applier_gate
  # The drivers are on the controller. Arguments hold a secret.
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  no_log: "{{ platform_secure_logging }}"
  vars:
    ansible_become: false
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
