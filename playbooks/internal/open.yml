---
# The beginning of every rollout: one at a time a platform, and nothing left over from a dead one. playbooks/internal/close.yml is its end.
# Gives all hosts `rollout`: run, its name; started, in seconds since 1970; keeper, the host that keeps the lock below its directory keeper_root.
- name: Check the options
  import_playbook: options.yml

- name: Open the rollout
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  become: true
  tags: [always]
  vars_files: [../vars/keeper.yml]
  tasks:
    - name: Take the lock of the platform
      novacorrente.platform.rollout_step: {do: open, root: "{{ lock_root }}", heartbeat: "{{ lock_heartbeat | default(30) }}"}
      delegate_to: "{{ lock_keeper }}"
      run_once: true
      register: rollout

    # A playbook may have several rollouts, as playbooks/ca_rotation.yml has.
    - name: Begin without problems and notes
      ansible.builtin.set_fact: {rollout_problems: [], rollout_notes: []}
      run_once: true

    - name: Add the run to the audit trail
      ansible.builtin.include_role: {name: novacorrente.platform.logstore, tasks_from: audit.yml, rolespec_validate: false}
      run_once: true
      when: "'logstore' in lookup('novacorrente.platform.catalog') and not ansible_check_mode"

    - name: Go on if validation has found nothing left open
      ansible.builtin.meta: end_play
      when: lookup('novacorrente.platform.rollout', 'clean')

    - name: Undo what a dead rollout left open
      novacorrente.platform.rollout_step: {do: repair, root: "{{ platform_root | default('/srv/platform') }}"}

    - name: Go on if all was undone
      ansible.builtin.meta: end_play
      when: lookup('novacorrente.platform.rollout', 'succeeded')

    # Whoever fixes it runs again, maybe from elsewhere.
    - name: Release the lock, as something is still open
      novacorrente.platform.rollout_lock: {state: released, root: "{{ lock_root }}", run: "{{ rollout.run }}"}
      delegate_to: "{{ lock_keeper }}"
      run_once: true

    - name: End with an error
      ansible.builtin.fail: {msg: "{{ lookup('novacorrente.platform.rollout', 'problems') }}"}
      run_once: true

- name: Load the CA from the hosts
  import_playbook: state_load.yml
