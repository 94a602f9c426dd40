---
# SPDX-License-Identifier: GPL-3.0-or-later
# Says what remove_apps.yml will remove, and keeps it in each host's fact `app_left`. Without leftovers the play has no hosts.
# A host whose last application was removed is in no tier any more.
- name: Ask the hosts in no tier which applications they have
  hosts: "{{ lookup('novacorrente.platform.hosts', 'others') }}"
  gather_facts: false
  become: false
  ignore_unreachable: true
  tasks:
    - name: Read the host's own facts
      ansible.builtin.setup:
        gather_subset: ["!all", "!min", local]
      failed_when: false

- name: Announce the removal of applications
  hosts: "{{ leftovers | join(',') or 'nobody' }}"
  gather_facts: false
  vars:
    # There are no hosts yet while a playbook is read.
    leftovers: "{{ lookup('novacorrente.platform.catalog') | novacorrente.platform.app_leftovers(hostvars | default({})) }}"
  tasks:
    - name: Note what the inventory no longer has
      ansible.builtin.set_fact:
        app_left: "{{ leftovers[inventory_hostname] }}"

    - name: Say what is removed after the rollout
      ansible.builtin.debug:
        msg: "{{ app_left.members | union(app_left.jobs) | sort | join(', ') }}: removed from {{ inventory_hostname }}. The data stay."
