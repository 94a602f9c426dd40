---
# Runs on all members after a restore of MongoDB. The restored data may be older than a migration that the release needs. One member runs them again.
- name: Find a member that can be reached
  ansible.builtin.raw: "true"
  register: __api_reached
  changed_when: false

- name: Migrate the restored data
  when: inventory_hostname == (__api_answering + __api_hosts) | first
  vars:
    __api_hosts: "{{ __platform_catalog[tier].hosts }}"
    __api_answering: "{{ __api_hosts | zip(__api_hosts | map('extract', hostvars, '__api_reached') | map('default', {'unreachable': true}))
      | rejectattr('1', 'unreachable') | map('first') | list }}"
  block:
    - name: Report that no member can be reached
      ansible.builtin.fail:
        msg: No member of the API can be reached. Run `python3 -m app.migrations migrate` in one of them later.
      when: __api_answering | length == 0

    - name: Ask the member what it runs
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: recall.yml
        rolespec_validate: false
      vars:
        rollout_tier: api

    - name: Run the migrations that are due again
      ansible.builtin.include_tasks: migrate.yml
      when: api_release.current | default('') | length > 0
      loop: [expand, migrate]
      loop_control:
        loop_var: migrate_phase
      vars:
        platform_release: "{{ api_release | combine({'release': api_release.current}) }}"
