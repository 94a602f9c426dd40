---
- name: Configure users, constraints and indexes
  # Arguments hold secrets, and a controller may be set to print arguments (display_args_to_stdout).
  no_log: "{{ platform_secure_logging }}"
  novacorrente.platform.neo4j_settings:
    members: "{{ neo4j_members | reject('in', __neo4j_silent) | map('regex_replace', '$', ':7687') | list }}"
    edition: "{{ neo4j_edition }}"
    ca_certificate: "{{ platform_ca_certificate }}"
    password: "{{ neo4j_password }}"
    previous_password: "{{ neo4j_previous_password | default(omit) }}"
    users: "{{ __neo4j_present + (__platform_people | novacorrente.platform._people_accounts('neo4j ' ~ neo4j_edition)).users
      + __platform_ended_logins | map('community.general.dict_kv', 'name') | map('combine', {'state': 'absent'}) | list }}"
    tracked: "{{ neo4j_users | map(attribute='name') | reject('in', __platform_own_logins) | list }}"
    constraints: "{{ neo4j_constraints }}"
    indexes: "{{ neo4j_indexes }}"
  delegate_to: localhost
  environment: "{{ __platform_tunnel_environment }}"
  become: false
  vars:
    # The role architect reads and writes data, indexes and constraints.
    __neo4j_all: "{{ neo4j_users + query('novacorrente.platform.app_accounts', 'neo4j') | map('combine', {'roles': ['architect']}) }}"
    # Community has no roles.
    __neo4j_present: "{{ __neo4j_all if neo4j_edition == 'enterprise' else __neo4j_all | map('combine', {'roles': []}) | list }}"
    # A host that is lost does not keep the others from what they need. Outside of a rollout nobody was asked.
    __neo4j_silent: "{{ __neo4j_planned | dict2items | selectattr('value.state', 'eq', 'silent') | map(attribute='key')
      | novacorrente.platform.addresses(hostvars) }}"
    __neo4j_planned: "{{ rollout.plan.tiers.neo4j.members | default({}) }}"
    ansible_become: false
    ansible_pipelining: true
    ansible_python_interpreter: "{{ ansible_playbook_python }}"
