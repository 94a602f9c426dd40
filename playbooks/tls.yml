---
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates the private CA on first use, and issues the certificates that are due, on the controller. It is part of `site.yml`.
#   ansible-playbook playbooks/tls.yml -i inventories/prod
# It does not install them on the hosts. `certificates.yml` does both.
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Issue certificates on the controller
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: false
  roles:
    - role: novacorrente.platform.tls

- name: Save the CA on the hosts
  import_playbook: internal/state_save.yml
