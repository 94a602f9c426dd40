---
# SPDX-License-Identifier: GPL-3.0-or-later
# Fails where a member does not run what the inventory asks for, so that a scheduler notifies people. Nothing is changed and no lock is taken.
#   ansible-playbook playbooks/drift.yml -i inventories/prod
- name: Plan a rollout
  import_playbook: plan.yml

- name: Report drift
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: End with an error if a rollout would change members
      ansible.builtin.fail:
        msg: "{{ ['The platform differs from its inventory. Run site.yml, or correct the inventory.'] + rollout.plan.text.splitlines() }}"
      when: rollout.plan.changes > 0
      run_once: true
