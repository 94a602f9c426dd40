---
# SPDX-License-Identifier: GPL-3.0-or-later
# Installs and configures Docker on all managed hosts. It is part of `site.yml`.
#   ansible-playbook playbooks/docker.yml -i inventories/prod
# It never restarts an engine that runs containers. `maintenance.yml` does that.
- name: Begin the run
  import_playbook: internal/begin.yml

- name: Prepare the container engine
  hosts: "{{ lookup('novacorrente.platform._hosts', 'managed') }}"
  gather_facts: false
  become: true
  roles:
    - role: novacorrente.platform.docker
