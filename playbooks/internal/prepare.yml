---
# Stages the releases of the tier `rollout_only`, or of all tiers, and plans the rollout. Nothing that runs is touched.
- name: Check that this run still holds the lock
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  vars_files: [../vars/keeper.yml]
  tasks:
    # Staging forgets what a member would roll back to, and another rollout may need that by now.
    - name: Renew the platform's lock
      novacorrente.platform.rollout_lock: {state: renewed, root: "{{ lock_root }}", run: "{{ rollout.run }}"}
      delegate_to: "{{ lock_keeper }}"
      become: true
      run_once: true
      when: not (ansible_check_mode or plan_only | default(false) | bool)
      register: __prepare_lock
      # A lock host that cannot be reached is no reason to end without notifying anybody.
      ignore_unreachable: true
      ignore_errors: true

    - name: End with an error if the lock is lost
      ansible.builtin.fail: {msg: "{{ __prepare_lock.msg }}"}
      run_once: true
      when: __prepare_lock is failed

- name: Prepare the members
  hosts: "{{ lookup('novacorrente.platform.rollout', 'staging') }}"
  gather_facts: false
  become: true
  strategy: ansible.builtin.free
  check_mode: "{{ ansible_check_mode or plan_only | default(false) | bool }}"
  tasks:
    - name: Take over what the inspection has found of the unchanged tiers
      ansible.builtin.set_fact:
        "{{ item.key }}": "{{ item.value }}"  # noqa var-naming[no-jinja]
      loop: "{{ prepare_skips.staged[inventory_hostname] | default({}) | dict2items }}"
      loop_control: {label: "{{ item.key }}"}

    - name: Stage the releases
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: stage.yml}
      loop: "{{ lookup('novacorrente.platform.rollout', 'mine') | rejectattr('tier', 'in', prepare_skips.tiers | default([])) }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }}"}

- name: Plan the rollout
  import_playbook: decide.yml
