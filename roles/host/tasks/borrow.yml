---
# SPDX-License-Identifier: GPL-3.0-or-later
# The files are written in the order of their paths, so the source never exists without its limits.
- name: Add Debian 13 as the source of Docker, restic and the database clients
  novacorrente.platform.files:
    name: host-borrowed
    tree: borrowed
    reactions:
      - paths: [/sources\.list\.d/]
        command: [apt-get, update, --error-on=any]
  register: __host_borrowed
  # A host that has just started may be fetching its package lists itself.
  retries: 5
  delay: 10
