---
# Rolls a tier, or the whole platform, back to the last release set that passed its final gate and differs from what runs. The same gates, the same order.
#   ansible-playbook playbooks/rollback.yml -i inventories/prod -e rollback_tier=api
# The inventory still asks for what was rolled back: change it before the next site.yml.
# After a rollout that failed, -e rollback_failed_only=true rolls back only if a member was left on a release that has not passed its final gate.
- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_no_tier: "the tier to roll back is named by rollback_tier, or none for the whole platform"}

- name: Plan the rollback
  import_playbook: internal/recall.yml
  vars: {rollout_wants: rollback, rollout_only: "{{ rollback_tier | default('') }}"}

- name: Roll the tiers back
  import_playbook: internal/roll.yml

- name: Report and release the lock
  import_playbook: internal/close.yml
