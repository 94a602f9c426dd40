#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Prepares this clone for deployments: Ansible and `corrente`, the vault's password, and .cache/env.
# It needs Python 3.11 to 3.15, Git and SSH, and no root. It can be interrupted and repeated.
set -eu
if [ $# -gt 0 ]; then
  echo "Usage: tools/install.sh. It takes no arguments, and prepares this clone for deployments." >&2
  exit 2
fi
tools=$(dirname "$0")
complete=yes
python=$("$tools/find-python") || complete=no
for need in git:git ssh:openssh-client ssh-keygen:openssh-client; do
  if ! command -v "${need%:*}" >/dev/null; then
    echo "The program ${need%:*} is missing. On Debian and Ubuntu: sudo apt install ${need#*:}" >&2
    complete=no
  fi
done
[ "$complete" = yes ] || exit 1

"$python" "$tools/python_packages.py" deployment
"$python" "$tools/shell_environment.py" deployment
"$python" "$tools/prod_password.py"
echo "  Ready. In each new shell, run this in the clone first:  . .cache/env"
