---
# Only for a host that goes. In a rollout the new worker takes jobs beside the old one, which finishes its own before it is removed.
- name: Take the worker out of service
  when: not platform_release.starts_first
  block:
    - name: Check which workers are healthy
      ansible.builtin.command: docker ps --quiet --filter label=novacorrente.tier=worker --filter health=healthy
      delegate_to: "{{ item }}"
      loop: "{{ groups['worker'] }}"
      register: __worker_asked
      changed_when: false
      failed_when: false
      check_mode: false
      ignore_unreachable: true

    - name: Refuse to stop the last healthy worker
      ansible.builtin.assert:
        that: groups['worker'] | length == 1 or __worker_well != [inventory_hostname] or rollout_policy | default('strict') == 'forced'
        fail_msg: >-
          Without it no worker is healthy. Bring back {{ groups['worker'] | difference(__worker_well) | join(', ') }} first,
          or announce the outage and run with -e rollout_policy=forced and rollout_forced_because.
        quiet: true
      vars:
        __worker_well: "{{ __worker_asked.results | selectattr('stdout', 'defined') | selectattr('stdout') | map(attribute='item') | list }}"

    - name: Stop the worker once its job is done
      novacorrente.platform.release:
        state: stopped
        tier: worker
        root: "{{ platform_root }}"
      register: worker_drain
