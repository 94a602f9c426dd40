---
# SPDX-License-Identifier: GPL-3.0-or-later
# Undoes the temporary changes of an interrupted rollout, such as a drained server, and releases its lock. Every rollout starts with the same repair.
#   ansible-playbook playbooks/repair.yml -i inventories/prod
#   ansible-playbook playbooks/repair.yml -i inventories/prod -e repair_lock=<run>
# Options:
# - `repair_lock`: break the lock of this run, even if it seems to be alive. That run stops at its next step.
# - `rollout_keeper`: a single lock host, if too many of the usual ones are lost.
- name: Find out whether a host is off
  import_playbook: internal/roll_call.yml

- name: Repair what a dead rollout left open
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  vars_files: [keeper.yml]
  tasks:
    - name: Break the lock that was named
      novacorrente.platform._rollout_lock:
        lock_hosts: "{{ __lock_hosts }}"
        state: released
        run: "{{ repair_lock }}"
      delegate_to: "{{ lock_keeper }}"
      run_once: true
      when: repair_lock is defined

    # A living rollout's temporary changes are not to be undone.
    - name: Take the lock of the platform
      novacorrente.platform._rollout_lock:
        lock_hosts: "{{ __lock_hosts }}"
      delegate_to: "{{ lock_keeper }}"
      run_once: true
      register: __repair_taken
      changed_when: __repair_taken.taken_over | default({}) | length > 0

    - name: Undo what is open
      novacorrente.platform._journal:
        root: "{{ platform_root | default('/srv/platform') }}"
        state: repaired
      register: __repair_done
      ignore_errors: true
      ignore_unreachable: true

    - name: Release the lock
      novacorrente.platform._rollout_lock:
        lock_hosts: "{{ __lock_hosts }}"
        state: released
        run: "{{ __repair_taken.run }}"
      delegate_to: "{{ lock_keeper }}"
      run_once: true
      changed_when: false

    - name: Say what was done
      ansible.builtin.assert:
        that: not (__repair_done.unreachable | default(false) or __repair_done is failed)
        fail_msg: "{{ inventory_hostname }} is not repaired: {{ __repair_done.msg | default('no answer') }}"
        success_msg: "{{ __repair_done.repaired | map(attribute='name') | join(', ') | default('nothing was open', true) }}"
