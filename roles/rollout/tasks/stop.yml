---
# SPDX-License-Identifier: GPL-3.0-or-later
# In: stop_members, the tiers in the order in which they stop on this host.
- name: Stop the members
  ansible.builtin.shell:
    cmd: set -o pipefail; docker ps --quiet --filter label=novacorrente.tier={{ item | quote }} | xargs --no-run-if-empty docker stop
    executable: /bin/bash
  loop: "{{ stop_members }}"
  register: __stop_members
  changed_when: __stop_members.stdout != ''
