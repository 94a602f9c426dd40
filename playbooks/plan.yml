---
# What a rollout would do now: who changes, in which order, and why. Nothing is changed and no lock is taken.
#   ansible-playbook playbooks/plan.yml -i inventories/prod -e plan_file=plan.json
- name: Check the options
  import_playbook: internal/options.yml

- name: Plan a rollout
  import_playbook: internal/prepare.yml
  vars: {plan_only: true, rollout_only: "{{ tier | default('') }}"}
