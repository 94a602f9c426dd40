#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs the program of its own name from the major version that fits the data: a data directory among the arguments,
# or else the member's own. Without data, or if the image lacks their version, it takes the newest.
set -eu

program=${0##*/}
for word in "$@" "${PGDATA:-/data/pgdata}"; do
  file=${word#--*=}/PG_VERSION
  if [ -r "$file" ] && read -r major <"$file" && [ -x "/usr/lib/postgresql/$major/bin/$program" ]; then
    exec "/usr/lib/postgresql/$major/bin/$program" "$@"
  fi
done
for newest in /usr/lib/postgresql/[1-9][0-9]; do :; done
exec "$newest/bin/$program" "$@"
