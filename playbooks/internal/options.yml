---
# SPDX-License-Identifier: GPL-3.0-or-later
# Refuses what was given by `-e` or --limit and cannot work. The engine does the same before it takes the lock.
# In: options_needed, names of those that must be given; options_whole, if no host may be missing; options_no_tier, why `tier` must not be given;
# options_several_tiers, if the playbook checks `tier` itself.
- name: Begin the run
  import_playbook: begin.yml

- name: Check the options
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  tags: [always]
  tasks:
    - name: Refuse options that cannot work
      novacorrente.platform._rollout_run: {do: options}
      run_once: true
