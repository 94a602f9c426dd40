---
# Checks the inventory and the hosts, and lists all faults at once. It changes nothing, and is the first step of `site.yml`.
# While a `change-me` is left in the inventory, it reports only that, and connects to no host.
#   ansible-playbook playbooks/validate.yml -i inventories/prod                              with the hosts
#   ansible-playbook playbooks/validate.yml -i inventories/prod -e validate_online=false     without them
# It runs on all hosts, so that it can also report a missing group.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml
  # Only `corrente` overrides this. A playbook that can go on without a host has asked before.
  vars: {__needs_all_hosts: true}

- name: Begin the run
  import_playbook: internal/begin.yml
  vars: {begin_offline: "{{ not validate_online | default(true) | bool }}", begin_validates: true}

- name: Validate the inventory and the hosts
  hosts: "{{ lookup('novacorrente.platform.hosts', 'none') }},{{ __validate_hosts | default('all') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  tasks:
    - name: Check the inventory
      novacorrente.platform.validate:
        online: "{{ validate_online | default(true) }}"
        fail: false
      register: validate_checked
      run_once: true

    - name: Ask the hosts
      novacorrente.platform.preflight:
        from_inventory: true
        drift: "{{ rollout_only is not defined }}"
      become: true
      register: validate_asked
      when:
        - validate_online | default(true) | bool
        - not rollout_only | default('') or validate_checked.error_count > 0 or inventory_hostname in lookup('novacorrente.platform.rollout', 'concerned')

    # Only a deployment may change a host, even for a moment. It validates twice if it builds images.
    - name: Try a new virtual address on the edge hosts
      novacorrente.platform.address_test:
      become: true
      throttle: 1
      register: __validate_address
      when: __validate_deploys | default(false) and not ansible_check_mode and __validate_address.outcome is not defined

    - name: Report what was found
      novacorrente.platform.validate:
        checked: "{{ validate_checked | combine({'findings': __address_findings}, list_merge='append') }}"
        preflight: "{{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', hostvars) | map(attribute='validate_asked', default={}))) }}"
      run_once: true
      vars:
        __address_findings: >-
          {{ ansible_play_hosts_all | map('extract', hostvars) | map(attribute='__validate_address.findings', default=[])
             | flatten }}
