---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: stop_members, the tiers in the order in which they stop on this host.
# A worker finishes its task through its proxy, so that stops last.
- name: Stop the members
  ansible.builtin.shell:
    cmd: |
      set -eo pipefail
      running() { docker ps --quiet --filter label=novacorrente.tier={{ item | quote }} "$@" | sort; }
      proxies() { running --filter label=com.docker.compose.service=proxy; }
      comm -23 <(running) <(proxies) | xargs --no-run-if-empty docker stop
      running | xargs --no-run-if-empty docker stop
    executable: /bin/bash
  loop: "{{ stop_members }}"
  register: __stop_members
  changed_when: __stop_members.stdout != ''
