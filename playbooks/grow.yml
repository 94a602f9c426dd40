---
# SPDX-License-Identifier: GPL-3.0-or-later
# Takes a one-host platform to the hosts that the inventory now has, while it serves. It can be repeated.
#   ansible-playbook playbooks/grow.yml -i inventories/prod
# `corrente grow` edits the inventory and runs it. It does what `site.yml` does, but needs all hosts,
# and builds nothing. Its probe asks the first host's own address, which visitors still use.
- name: Choose the address of the probe
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  tasks:
    - name: Ask the first edge host, unless the inventory names an address
      ansible.builtin.set_fact:
        probe_address: "{{ __grow_own_address }}"
      when: probe_address is not defined and __grow_own_address | length > 0
      vars:
        __grow_own_address: "{{ lookup('novacorrente.platform._hosts', 'own address') }}"

- name: Set up the new hosts, and roll the tiers
  import_playbook: internal/deploy.yml
  vars: {options_whole: true, __keeps_code: true}
