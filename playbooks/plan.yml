---
# SPDX-License-Identifier: GPL-3.0-or-later
# Shows what a rollout would do now: which members change, in which order, and why. It changes nothing and takes no lock.
#   ansible-playbook playbooks/plan.yml -i inventories/prod
# Options:
# - `tier`: plan one tier or application. Default: all.
# - `platform_restart`: include a restart of this tier.
# - `plan_file`: also write the plan to this file, as JSON.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

# Other errors of the inventory do not stop a plan, but no later play could find its hosts.
- name: Report a wrong entry of an application or a tier
  hosts: "{{ lookup('novacorrente.platform.hosts', 'faulty') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Check the inventory
      novacorrente.platform.validate: {online: false}
      run_once: true

- name: Check the options
  import_playbook: internal/options.yml

- name: Ask the hosts which applications they have
  hosts: "{{ 'nobody' if tier | default('') else lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  ignore_unreachable: true
  tasks:
    - name: Read the host's own facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]

- name: Announce the applications that site.yml would remove
  import_playbook: internal/leftovers.yml

- name: Announce the applications that site.yml would remove from clusters
  import_playbook: internal/cluster_leftovers.yml

- name: Plan a rollout
  import_playbook: internal/prepare.yml
  vars: {plan_only: true, rollout_only: "{{ tier | default('') }}"}

- name: Report what speaks against the plan
  hosts: "{{ 'nobody' if lookup('novacorrente.platform.rollout', 'succeeded') else lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: End with an error
      ansible.builtin.fail: {msg: "{{ lookup('novacorrente.platform.rollout', 'problems') }}"}
      run_once: true
