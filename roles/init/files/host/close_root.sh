#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs by sudo, as the new user. The role host later replaces this file with its own.
set -eu
PATH=$PATH:/usr/sbin:/sbin
file=/etc/ssh/sshd_config.d/00-platform.conf
if [ ! -e "$file" ]; then
  mkdir -p "${file%/*}"
  echo 'PermitRootLogin no' >"$file.new"
  sync "$file.new"
  mv "$file.new" "$file"
fi
if ! sshd -T | grep -qx 'permitrootlogin no'; then
  echo 'Put the line "Include /etc/ssh/sshd_config.d/*.conf" before all others in /etc/ssh/sshd_config.' >&2
  exit 1
fi
systemctl try-reload-or-restart ssh.service
