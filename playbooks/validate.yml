---
# Says everything that is wrong at once, before anything is changed. The first step of site.yml.
#   ansible-playbook playbooks/validate.yml -i inventories/prod                              with the hosts
#   ansible-playbook playbooks/validate.yml -i inventories/prod -e validate_online=false     without them
# All hosts and not the groups, so that an inventory without one of them is reported and not skipped.
- name: Begin the run
  import_playbook: internal/begin.yml
  vars: {begin_offline: "{{ not validate_online | default(true) | bool }}"}

- name: Validate the inventory and the hosts
  hosts: "{{ lookup('novacorrente.platform.hosts', 'all') }}"
  gather_facts: false
  any_errors_fatal: true
  tags: [always]
  vars:
    __validate_me: "{{ validate_checked.hosts[inventory_hostname] | default({}) }}"
  tasks:
    - name: Check the inventory
      novacorrente.platform.validate:
        online: "{{ validate_online | default(true) }}"
        fail: false
      register: validate_checked
      run_once: true

    - name: Ask the hosts
      novacorrente.platform.preflight:
        # A host without a tier is asked for one thing only: whether it still runs one.
        address: "{{ __validate_me.address | default(omit) }}"
        ports: "{{ __validate_me.ports | default([]) }}"
        tiers: "{{ __validate_me.tiers | default(group_names) }}"
        stoppable: "{{ validate_checked.stoppable }}"
        root: "{{ __validate_me.root | default(omit) }}"
        directories: "{{ [__validate_me.root, docker_daemon_options['data-root'] | default('/var/lib/docker')] if __validate_me else [] }}"
        min_disk_gib: "{{ __validate_me.disk_gib | default(omit) }}"
        min_inodes: "{{ __validate_me.inodes | default(omit) }}"
        min_memory_mib: "{{ __validate_me.memory_mib | default(omit) }}"
        memory_limits: "{{ __validate_me.memory | default(omit) }}"
        recorded_cpus: "{{ platform_host_cpus | default(0) | int }}"
        recorded_memory_mib: "{{ platform_host_memory_mib | default(0) | int }}"
        clock_tolerance: "{{ __validate_me.clock_tolerance | default(omit) }}"
        engine: "{{ docker_engine | default(omit) }}"
        connection: "{{ __validate_me.connection | default(omit) }}"
        drift: "{{ rollout_only is not defined }}"
      become: true
      register: validate_asked
      when:
        - validate_online | default(true) | bool
        - not rollout_only | default('') or validate_checked.error_count > 0 or inventory_hostname in lookup('novacorrente.platform.rollout', 'concerned')

    - name: Report what was found
      novacorrente.platform.validate:
        checked: "{{ validate_checked }}"
        preflight: "{{ dict(ansible_play_hosts_all | zip(ansible_play_hosts_all | map('extract', hostvars) | map(attribute='validate_asked', default={}))) }}"
      run_once: true
