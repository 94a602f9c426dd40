---
# SPDX-License-Identifier: GPL-3.0-or-later
# Begins the installation of a new host's packages, which goes on in the background. Each role waits for its own.
- name: Begin the installation
  block:
    - name: Prepare the sources of packages
      ansible.builtin.include_role: {name: novacorrente.platform.host, tasks_from: sources.yml, rolespec_validate: false}

    - name: Find out which engine the host has
      ansible.builtin.include_role: {name: novacorrente.platform.docker, tasks_from: find.yml, rolespec_validate: false}

    - name: Begin to install the packages
      novacorrente.platform.rollout_run:
        do: install_ahead
        roles: [host, docker, registry, tls, prometheus, logstore, backup]
      register: __host_ahead
  rescue:
    # The roles repeat these steps, and report the failure.
    - name: Leave the packages to the roles
      ansible.builtin.set_fact: {}
