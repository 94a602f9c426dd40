---
# SPDX-License-Identifier: GPL-3.0-or-later
- name: Install rsync and the SSH client  # noqa command-instead-of-module -- a new server may lack python3-apt and package lists
  ansible.builtin.shell:
    cmd: >-
      type rsync >/dev/null && type ssh >/dev/null && exit;
      apt-get update && apt-get -o DPkg::Lock::Timeout=120 install --yes --no-install-recommends rsync openssh-client
  environment: {DEBIAN_FRONTEND: noninteractive}
  # apt-get does not wait for the lock of the lists.
  retries: 20
  delay: 3
  register: __move_installed
  changed_when: __move_installed.stdout | length > 0

- name: Install the program for moves
  novacorrente.platform.files:
    program: move
    directories:
      - path: /var/lib/platform-move
    reactions:
      - paths: [^/etc/systemd/]
        command: [systemctl, daemon-reload]
