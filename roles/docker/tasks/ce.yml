---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Look for the distribution's engine
  ansible.builtin.command:
    argv: [dpkg-query, --show, "--showformat=${db:Status-Status}", docker.io]
  register: __docker_other
  changed_when: false
  failed_when: false
  check_mode: false

- name: Refuse to replace an engine
  ansible.builtin.fail:
    msg: >-
      docker_engine is ce, and {{ inventory_hostname }} has the package docker.io. Replacing it would stop all containers. Set docker_engine to distribution
      for this host, or rebuild the host.
  when: __docker_other.stdout == 'installed'

- name: Fetch the repository's signing key
  ansible.builtin.get_url:
    url: "{{ __docker_ce_repository }}/gpg"
    dest: /etc/apt/keyrings/docker.asc
    checksum: "{{ docker_ce_key_checksum }}"
    mode: "0644"

# The same file as in Docker's instructions, so that a host that has followed them gets no second entry.
- name: Add the repository
  ansible.builtin.copy:
    dest: /etc/apt/sources.list.d/docker.sources
    content: |
      Types: deb
      URIs: {{ __docker_ce_repository }}
      Suites: {{ ansible_facts.distribution_release }}
      Components: stable
      Signed-By: /etc/apt/keyrings/docker.asc
    mode: "0644"
  register: __docker_ce_source

- name: Fetch its package lists
  ansible.builtin.apt:
    update_cache: true
    lock_timeout: 120
  changed_when: false
  when: not ansible_check_mode
