---
# A rollout of one tier. Whatever its members should be and are not, they become: ansible-playbook playbooks/tier.yml -e tier=redis
- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_needed: [tier]}

- name: Prepare the members and plan the rollout
  import_playbook: internal/prepare.yml
  vars:
    rollout_tiers: ["{{ tier }}"]

- name: Roll the tier
  import_playbook: internal/roll.yml

- name: Take its members back where one failed
  import_playbook: internal/take_back.yml

- name: Report and release the lock
  import_playbook: internal/close.yml
