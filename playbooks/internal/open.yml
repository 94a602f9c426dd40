---
# The beginning of every rollout: one at a time a platform, and nothing left over from a dead one. playbooks/internal/close.yml is its end.
# Gives all hosts `rollout`: run, its name; started, in seconds since 1970; keeper, the host that keeps the lock below its directory keeper_root.
- name: Check the options
  import_playbook: options.yml

- name: Open the rollout
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  # Not `any_errors_fatal`, for which a host that cannot be reached is an error also where that is ignored. Tasks that run once end the run for all.
  tags: [always]
  vars_files: [../vars/keeper.yml]
  vars:
    # What was seen is old where a rollout died since: then all hosts are asked.
    __open_dirty: "{{ __open_lock.taken_over | default({})
      or ansible_play_hosts | map('extract', hostvars, ['validate_asked', 'left_open']) | select('defined') | flatten
      or ansible_play_hosts | map('extract', hostvars, ['__open_left', 'stdout_lines']) | select('defined') | flatten }}"
    __open_faults: "{{ ansible_play_hosts | map('extract', hostvars, '__open_fault') | select('defined') }}"
  tasks:
    - name: Take the lock of the platform
      novacorrente.platform.rollout_lock:
        root: "{{ lock_root }}"
        heartbeat: "{{ lock_heartbeat | default(30) }}"
      delegate_to: "{{ lock_keeper }}"
      become: true
      run_once: true
      register: __open_lock
      # It says nothing about the platform itself.
      changed_when: false
      # Told below. What cannot be reached ends a task that runs once, whatever `ignore_unreachable` says.
      ignore_unreachable: true
      ignore_errors: true

    - name: End with an error where the lock cannot be had
      ansible.builtin.fail:
        msg: "{{ __open_lost if __open_lock is unreachable else __open_lock.msg }}"
      run_once: true
      when: __open_lock is unreachable or __open_lock is failed
      vars:
        __open_lost: >-
          {{ lock_keeper }} keeps the platform's lock and cannot be reached. Nothing was changed. Bring it back; or, where it is lost and nobody else can be
          at work, have another host keep the lock: -e rollout_keeper=<host>, in all runs until it is back.

    - name: Name the rollout
      ansible.builtin.set_fact:
        rollout:
          run: "{{ __open_lock.run }}"
          started: "{{ __open_lock.since | default(now().timestamp()) }}"
          keeper: "{{ lock_keeper }}"
          keeper_root: "{{ lock_root }}"
        # A playbook may have several rollouts, as playbooks/ca_rotation.yml has.
        rollout_outcomes: {}
        rollout_problems: []
        rollout_notes: []
        rollout_times: []
        rollout_open: ""
        rollout_watches: false
      run_once: true

    - name: Add the run to the audit trail
      ansible.builtin.include_role: {name: novacorrente.platform.logstore, tasks_from: audit.yml, rolespec_validate: false}
      run_once: true
      when: "'logstore' in lookup('novacorrente.platform.catalog') and not ansible_check_mode"

    # By the shell, as an execution of the module costs each host a second.
    - name: Look for what a dead rollout left open
      ansible.builtin.raw: "ls -A {{ (platform_root | default('/srv/platform') ~ '/journal/open') | quote }} 2>/dev/null || true"
      become: true
      register: __open_left
      changed_when: false
      check_mode: false
      # Where a member of the tiers in question is silent, the plan refuses. Others are no reason to leave a bad release where it is.
      ignore_unreachable: true
      # playbooks/validate.yml has asked the hosts.
      when: validate_asked.left_open is not defined and inventory_hostname in lookup('novacorrente.platform.rollout', 'concerned')

    # Each task that follows is a process a host, also where it has nothing to do.
    - name: Go on where nothing was left open
      ansible.builtin.meta: end_play
      when: __open_dirty | length == 0

    - name: Undo what a dead rollout left open
      novacorrente.platform.journal:
        state: repaired
        root: "{{ platform_root | default('/srv/platform') }}"
      become: true
      ignore_unreachable: true
      when: (__open_lock.taken_over | default({}) or validate_asked.left_open | default(__open_left.stdout_lines | default([]))) | length > 0
      register: __open_undone
      ignore_errors: true

    - name: Record what could not be undone
      ansible.builtin.set_fact: {__open_fault: "{{ inventory_hostname }}: what a dead rollout left open could not be undone. {{ __open_undone.msg }}"}
      when: __open_undone is failed

    # Whoever fixes it runs again, maybe from elsewhere.
    - name: Release the lock where something is still open
      novacorrente.platform.rollout_lock:
        state: released
        root: "{{ lock_root }}"
        run: "{{ rollout.run }}"
      delegate_to: "{{ lock_keeper }}"
      become: true
      run_once: true
      when: __open_faults | length > 0

    - name: End with an error where something is still open
      ansible.builtin.fail:
        msg: "{{ __open_faults }}"
      run_once: true
      when: __open_faults | length > 0

- name: Load the CA from the hosts
  import_playbook: state_load.yml
