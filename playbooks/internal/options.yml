---
# Refuses what was given by `-e` or --limit and cannot work, before anything is done: a run that ends once open.yml has taken the lock keeps it.
# An option that is empty was not given (so AWX sends a question that was left blank), but for `options_clear`.
# In: options_needed, names of those that must be given; options_whole, where no host may be missing; options_no_tier, why `tier` must not be given.
- name: Begin the run
  import_playbook: begin.yml

- name: Check the options
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars:
    options_tiers: "{{ lookup('novacorrente.platform.rollout', 'all_tiers') }}"
    options_accepted:
      tier: "{{ options_tiers }}"
      rollback_tier: "{{ options_tiers }}"
      platform_restart: "{{ options_tiers }}"
      rollout_policy: [strict, no_worse, forced]
      maintenance_packages: [none, docker, all]
      maintenance_reboot: [if_needed, "true", "false"]
    # Patterns of hosts. Ansible passes over names that it does not know.
    options_hosts: [maintenance_hosts, neo4j_rebuild_member, gate_from, gate_target, remove_host]
    # An empty one of these would be taken for a no, or for no host.
    options_clear: [restore_safety_copy, rollout_probe, rollout_keeper]
    options_names: "{{ options_accepted | list + options_hosts + options_clear + ['rollout_forced_because'] }}"
    options_defined: "{{ options_names | intersect(query('ansible.builtin.varnames', '.')) }}"
    options_given: "{{ dict(options_defined | zip(query('ansible.builtin.vars', *options_defined))) }}"
    options_missing: "{{ lookup('novacorrente.platform.hosts', 'names') | difference(ansible_play_hosts_all) | sort
      if options_whole | default(false) else [] }}"
    options_refused: "{{ options_given | novacorrente.platform.option_problems(options_accepted, options_hosts, options_clear, groups,
      options_needed | default([]), options_missing)
      + (['tier is ' ~ tier ~ '; ' ~ options_no_tier ~ '.'] if options_no_tier is defined and tier is defined else []) }}"
  tasks:
    - name: Refuse options that cannot work
      ansible.builtin.fail:
        msg: "{{ options_refused }}"
      when: options_refused | length > 0
      run_once: true
