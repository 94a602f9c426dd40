---
# SPDX-License-Identifier: GPL-3.0-or-later
# Finds out which engine the host has. site.yml does it ahead of main.yml on a new host.
- name: Learn what the host is
  ansible.builtin.setup:
    gather_subset: ["!all", "!min", distribution, virtual, local]
  when: __docker_required_facts | difference(ansible_facts.keys() | list) | length > 0

- name: Load what differs between distributions
  ansible.builtin.include_vars: "{{ lookup('ansible.builtin.first_found', __docker_vars_files) }}"
  vars:
    __docker_vars_files:
      files:
        - "{{ ansible_facts.distribution }}_{{ ansible_facts.distribution_major_version }}.yml"
        - "{{ ansible_facts.distribution }}.yml"
      paths: ["{{ role_path }}/vars"]

- name: Look for docker-ce
  ansible.builtin.command:
    argv: [/bin/sh, -c, "{{ lookup('ansible.builtin.file', 'find_ce.sh') }}"]
    expand_argument_vars: false
  register: __docker_found
  changed_when: false
  check_mode: false
  when: "'docker.io' not in __docker_local.packages | default([])"
