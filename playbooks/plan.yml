---
# What a rollout would do now: who changes, in which order, and why. Nothing is changed and no lock is taken.
#   ansible-playbook playbooks/plan.yml -i inventories/prod -e plan_file=plan.json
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

- name: Plan a rollout
  import_playbook: internal/prepare.yml
  vars: {plan_only: true, rollout_only: "{{ tier | default('') }}"}
