---
# The steps of playbooks/postgresql_upgrade.yml. After a problem on any host, no further step begins.
- name: Upgrade PostgreSQL
  when: __postgresql_lost | length == 0 and lookup('novacorrente.platform._rollout', 'succeeded')
  vars:
    __postgresql_backup_hosts: "{{ groups['backup'][:1] if __postgresql_upgrade.backup == 'true' else [] }}"
    __postgresql_lost: "{{ (__postgresql_hosts + __postgresql_backup_hosts) | difference(ansible_play_hosts) }}"
    __postgresql_is_member: "{{ inventory_hostname in __postgresql_hosts }}"
    __postgresql_is_first: "{{ inventory_hostname == __postgresql_hosts[0] }}"
    __postgresql_backs_up: "{{ [inventory_hostname] == __postgresql_backup_hosts and not ansible_check_mode }}"
    __postgresql_confirmed: "{{ __postgresql_upgrade.confirm | length > 0 and not ansible_check_mode }}"
    # What the members answered in their last step.
    __postgresql_states: "{{ __postgresql_hosts | map('extract', hostvars, '__postgresql_upgraded') }}"
    __postgresql_is_old: "{{ __postgresql_upgrade.version | int not in __postgresql_states | map(attribute='running') }}"
  module_defaults:
    group/novacorrente.platform.gates: {phase: final, min_healthy_time: 0, healthy_deadline: 120}
  block:
    - name: (1/4) Check that the cluster is healthy
      ansible.builtin.include_tasks: upgrade_guarded.yml
      vars: {__postgresql_tasks: gate.yml}
      when: __postgresql_is_first

    - name: (1/4) Check versions, extensions and free space
      ansible.builtin.include_tasks: upgrade_guarded.yml
      vars: {__postgresql_tasks: upgrade_step.yml, __postgresql_step: check}
      when: __postgresql_is_member

    - name: (2/4) Make a dry run on a restored copy
      ansible.builtin.include_tasks: upgrade_guarded.yml
      vars: {__postgresql_tasks: upgrade_dry_run.yml}
      when: __postgresql_backs_up and __postgresql_is_old

    - name: Upgrade the live data
      when: __postgresql_confirmed
      block:
        - name: (3/4) Back up the old version
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: upgrade_backup.yml}
          when: __postgresql_backs_up and __postgresql_is_old

        - name: (3/4) Check that this run still holds the lock
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: ../../rollout/tasks/lock.yml}
          when: __postgresql_is_first

        - name: (3/4) Switch to the new version
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: upgrade_step.yml, __postgresql_step: switch}
          when: __postgresql_is_member and __postgresql_is_old and __postgresql_upgraded.primary

        - name: (3/4) Wait until the cluster is healthy
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: gate.yml}
          when: __postgresql_is_first

        - name: (4/4) Update extensions, statistics and indexes
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: upgrade_step.yml, __postgresql_step: update}
          when: __postgresql_is_member

        - name: (4/4) Back up the new version
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: upgrade_backup.yml}
          when: __postgresql_backs_up and __postgresql_states | map(attribute='unfinished') is any

        - name: (4/4) Remove the old data directories
          ansible.builtin.include_tasks: upgrade_guarded.yml
          vars: {__postgresql_tasks: upgrade_step.yml, __postgresql_step: clean}
          when: __postgresql_is_member

    - name: Show the result
      ansible.builtin.debug:
        msg: >-
          PostgreSQL {{ __postgresql_upgraded.running }} is running.
          {{ 'The upgrade is complete.' if __postgresql_confirmed
             else 'The checks have passed. To upgrade, add -e postgresql_upgrade_confirm=' ~ platform_name }}
      when: __postgresql_is_first

- name: Record the hosts that were lost  # noqa var-naming[no-role-prefix] -- close.yml reads it
  ansible.builtin.set_fact:
    rollout_problems: "{{ rollout_problems + [item ~ ' cannot be reached. Run the upgrade again once it answers.'] }}"
  loop: "{{ ansible_play_hosts_all | difference(ansible_play_hosts) }}"
