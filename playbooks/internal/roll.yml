---
# Brings the members to their staged releases as the plan says. After a failure nothing more is begun, and what was changed is rolled back.
- name: Update the members
  import_playbook: walk.yml
  vars: {rollout_walks: forward}

- name: Stage the edge again if a new application has failed
  import_playbook: walk.yml
  vars: {rollout_walks: restaging}

- name: Update the edge without that application's routes
  import_playbook: walk.yml
  vars: {rollout_walks: restaged}

- name: Roll back after a failure
  import_playbook: walk.yml
  vars: {rollout_walks: backward}
