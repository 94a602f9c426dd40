---
# Called before a rollout takes the first member away. Each member of Community has users of its own: until a new one has the applier's, it does not follow the
# outbox, and no other may go.
- name: Configure the new members
  when: neo4j_edition == 'community' and __neo4j_new | length > 0
  vars:
    neo4j_members: "{{ __neo4j_new | novacorrente.platform.addresses(hostvars) }}"
    # Those that this rollout has started, and those that run and have never passed a final gate.
    __neo4j_new: "{{ (__neo4j_staged | selectattr('1.state', 'eq', 'new') + __neo4j_staged | selectattr('1.current') | rejectattr('1.proven'))
      | map('first') | unique }}"
  block:
    - name: Configure their users and constraints
      ansible.builtin.include_tasks: settle.yml
  rescue:
    # It may be what this rollout mends.
    - name: Leave it to the gate
      ansible.builtin.debug:
        msg: "{{ __neo4j_new | join(', ') }}: not configured yet. {{ ansible_failed_result.msg | default('') }}"
