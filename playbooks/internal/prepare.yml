---
# Stages the releases of the tier `rollout_only`, or of all tiers, and plans the rollout. Nothing that runs is touched.
- name: Check that this run still holds the lock
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') if lookup('novacorrente.platform.rollout', 'renews_lock') else 'nobody' }}"
  gather_facts: false
  tasks:
    # Staging forgets what a member would roll back to, and another rollout may need that by now.
    - name: Renew the platform's lock
      novacorrente.platform.rollout_run: {do: renew}
      delegate_to: "{{ rollout.keeper }}"
      become: true
      run_once: true

- name: Prepare the members of the first deployment
  hosts: "{{ lookup('novacorrente.platform.rollout', 'first_hosts') if __is_site | default(false) else 'nobody' }}"
  gather_facts: false
  become: true
  tasks:
    - name: Stage the first releases
      novacorrente.platform.rollout_run: {do: stage_first}
      run_once: true

    # Staging needs all processors. The gates that follow mostly wait.
    - name: Install the other packages while the members start
      ansible.builtin.import_tasks: tasks/packages_rest.yml

- name: Prepare the members
  hosts: "{{ lookup('novacorrente.platform.rollout', 'staging') }}"
  gather_facts: false
  become: true
  strategy: ansible.builtin.free
  check_mode: "{{ ansible_check_mode or plan_only | default(false) | bool }}"
  tasks:
    - name: Stage the releases
      ansible.builtin.include_role: {name: novacorrente.platform.rollout, tasks_from: stage.yml, rolespec_validate: false}
      loop: "{{ lookup('novacorrente.platform.rollout', 'to_stage') }}"
      loop_control: {loop_var: rollout_do, label: "{{ rollout_do.tier }}"}

- name: Plan the rollout
  import_playbook: decide.yml
