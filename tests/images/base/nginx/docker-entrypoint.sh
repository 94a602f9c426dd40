#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the executable scripts of /docker-entrypoint.d before nginx, and any other program as it is.
set -e
if [ "$1" = nginx ]; then
  for script in /docker-entrypoint.d/*.sh; do
    if [ -x "$script" ]; then "$script"; fi
  done
fi
exec "$@"
