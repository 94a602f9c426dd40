---
# A new release may have another login, and Neo4j's own turn comes later. So the members that run get their users before the first applier changes.
- name: Create the login of the new release
  when: migrate_phase == 'expand' and __applier_running | length > 0
  vars:
    __applier_running: "{{ groups['neo4j'] | reject('in', __neo4j_staged | selectattr('1.state', 'eq', 'new') | map('first')) }}"
  block:
    - name: Configure the users of Neo4j
      ansible.builtin.include_role:
        name: novacorrente.platform.neo4j
        tasks_from: settle.yml
        rolespec_validate: false
      vars:
        neo4j_members: "{{ __applier_running | novacorrente.platform.addresses(hostvars) }}"
  rescue:
    # This rollout may be the one that repairs the member. An applier without its login fails the gate.
    - name: Report that the users were not configured
      ansible.builtin.debug:
        msg: "The users of Neo4j are not configured yet. {{ ansible_failed_result.msg | default('') }}"
