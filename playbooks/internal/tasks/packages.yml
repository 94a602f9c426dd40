---
# SPDX-License-Identifier: GPL-3.0-or-later
# Begins to install what the members of a new host need. That goes on in the background, and the roles wait for it.
- name: Begin the installation
  block:
    - name: Prepare the sources of packages
      ansible.builtin.include_role:
        {name: novacorrente.platform.host, tasks_from: sources.yml, rolespec_validate: false}

    - name: Find out which engine the host has
      ansible.builtin.include_role: {name: novacorrente.platform.docker, tasks_from: find.yml, rolespec_validate: false}

    - name: Begin to install the packages
      novacorrente.platform._rollout_run:
        {do: install_ahead, roles: [host, docker, registry, prometheus], listed: first_packages}
      register: __host_ahead
  rescue:
    # The roles repeat these steps, and report the failure.
    - name: Leave the packages to the roles
      ansible.builtin.debug: {msg: The installation has not begun in the background., verbosity: 1}
