---
# Stages the release of every member of `rollout_tiers` at once, and plans the rollout. Nothing that runs is touched.
- name: Make sure that the platform is still ours
  hosts: all
  gather_facts: false
  vars_files: [../vars/keeper.yml]
  tasks:
    # Staging forgets what a member would go back to, and by now that may be another rollout's way back.
    - name: Keep the platform's lock
      novacorrente.platform.rollout_lock:
        state: renewed
        root: "{{ lock_root }}"
        run: "{{ rollout.run }}"
      delegate_to: "{{ lock_keeper }}"
      become: true
      run_once: true
      when: not (ansible_check_mode or plan_only | default(false) | bool)
      register: __prepare_lock
      # A keeper that is lost is no reason to end without a word to anybody.
      ignore_unreachable: true
      ignore_errors: true

    - name: End with an error where it is lost
      ansible.builtin.fail:
        msg: "{{ __prepare_lock.msg }}"
      run_once: true
      when: __prepare_lock is failed

- name: Prepare the members
  # All hosts: a run ends with a play that loses each of its hosts, and would not come to playbooks/internal/close.yml where no member of a tier can be reached.
  hosts: all
  gather_facts: false
  become: true
  # Hosts do not wait for each other. A member that fails here is missed by the plan, which then refuses.
  strategy: ansible.builtin.free
  check_mode: "{{ ansible_check_mode or plan_only | default(false) | bool }}"
  vars_files: [../vars/tiers.yml]
  module_defaults:
    novacorrente.platform.release:
      # A restart that was asked for: what was started before this rollout is started anew.
      restarted_since: "{{ (rollout | default({})).started | default(now().timestamp()) if tier == platform_restart | default('') else omit }}"
  tasks:
    - name: Stage the releases
      ansible.builtin.include_role:
        name: novacorrente.platform.rollout
        tasks_from: stage.yml
        rolespec_validate: false
      loop: "{{ rollout_tiers | select('in', group_names) }}"
      loop_control:
        loop_var: rollout_tier
      vars:
        tier: "{{ rollout_tier }}"

- name: Plan the rollout
  import_playbook: decide.yml
