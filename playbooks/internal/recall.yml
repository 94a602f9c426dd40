---
# Plans a rollout of releases that the members have already. `rollout_wants` is rollback or restarts.
- name: Read the releases of the members
  import_playbook: releases.yml

- name: Choose the releases
  hosts: "{{ lookup('novacorrente.platform.hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: Choose the release of each member
      ansible.builtin.set_fact:
        "{{ item.key }}": "{{ item.value }}"  # noqa var-naming[no-jinja]
      loop: "{{ lookup('novacorrente.platform.rollout', rollout_wants) | dict2items }}"
      loop_control: {label: "{{ item.key }}"}

- name: Plan the rollout
  import_playbook: decide.yml
