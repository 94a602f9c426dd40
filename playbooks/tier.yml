---
# A rollout of one tier. Whatever its members should be and are not, they become: ansible-playbook playbooks/tier.yml -e tier=redis
- name: Take the lock and clean up after a run that died
  import_playbook: internal/open.yml
  vars: {options_needed: [tier]}

- name: Prepare the members and plan the rollout
  import_playbook: internal/prepare.yml
  vars: {rollout_only: "{{ tier | default('') }}"}

- name: Roll the tier
  import_playbook: internal/roll.yml

- name: Report and release the lock
  import_playbook: internal/close.yml
