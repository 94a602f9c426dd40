---
# Checks the inventory and the hosts, and lists all faults at once. It changes nothing, and is the first step of `site.yml`.
# While a `change-me` is left in the inventory, it reports only that, and connects to no host.
#   ansible-playbook playbooks/validate.yml -i inventories/prod                              with the hosts
#   ansible-playbook playbooks/validate.yml -i inventories/prod -e validate_online=false     without them
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml
  # Only `corrente` overrides this. A playbook that can go on without a host has asked before.
  vars: {__needs_all_hosts: true}

- name: Validate the inventory and the hosts
  import_playbook: internal/run.yml
  tags: [always]
  vars: {rollout_sequence: validation, rollout_goes_on: true}
