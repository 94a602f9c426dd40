---
# SPDX-License-Identifier: GPL-3.0-or-later
# Configures the operating system of all managed hosts: packages, accounts, SSH, firewall and kernel settings. It is part of `site.yml`.
#   ansible-playbook playbooks/host.yml -i inventories/prod
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Prepare the hosts
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  roles:
    - role: novacorrente.platform.host
