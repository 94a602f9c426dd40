#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs as root. A minimal image may lack what Ansible needs.
set -eu
if ! { command -v python3 && command -v sudo; } >/dev/null; then
  export DEBIAN_FRONTEND=noninteractive
  # A new server updates its lists at its first boot, and apt-get does not wait for their lock.
  attempts=1
  until apt-get -q update </dev/null; do
    [ "$attempts" -lt 60 ] || exit 100
    attempts=$((attempts + 1))
    sleep 3
  done
  apt-get -q -o DPkg::Lock::Timeout=300 install --yes --no-install-recommends python3 sudo </dev/null
fi
