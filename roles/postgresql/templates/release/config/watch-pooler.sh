#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# The health check of the pooler on port $1. PgBouncer's pause has no timeout, so this also undoes what a killed drain has left for a minute.
set -eu

console() { psql --no-psqlrc --quiet --no-align --tuples-only --host=/tmp --port="$port" --username=pgbouncer --dbname=pgbouncer "$@"; }

port=$1
state=$(console --command='SHOW STATE' --command='SHOW CONFIG')
if ! printf '%s\n' "$state" | grep -Eq '^(paused\|yes|server_fast_close\|1\||client_idle_timeout\|0\.)'; then
  rm -f /tmp/changed
elif [ ! -e /tmp/changed ]; then
  touch /tmp/changed
elif [ $(($(date +%s) - $(stat --format=%Y /tmp/changed))) -ge 55 ]; then
  # RESUME fails where nothing is paused.
  console --command=RESUME --command='SET server_fast_close = 0' --command='SET client_idle_timeout = 0'
  rm /tmp/changed
fi
