---
# Before the first member goes to a release whose applier logs in otherwise, those that run learn that login (`migrate_phase` is expand). There is nothing else
# to do, in no phase: a rollout that is to mend a member must not wait for it here.
- name: Have the members know the login of the release's applier
  ansible.builtin.include_tasks: settle.yml
  when: migrate_phase == 'expand' and __neo4j_reasons | select('search', 'applier/neo4j_password|NEO4J_USERNAME') | length > 0
  vars:
    __neo4j_reasons: "{{ __neo4j_running | map('extract', hostvars, ['neo4j_release', 'reasons']) | flatten }}"
    neo4j_members: "{{ __neo4j_running | novacorrente.platform.addresses(hostvars) }}"
    # One that has just been added does not run yet.
    __neo4j_running: "{{ __neo4j_staged | selectattr('1.current') | map('first') }}"
