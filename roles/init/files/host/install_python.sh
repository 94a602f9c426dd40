#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs as root. A minimal image may lack what Ansible needs.
set -eu
if ! { command -v python3 && command -v sudo; } >/dev/null; then
  export DEBIAN_FRONTEND=noninteractive
  apt-get -q -o DPkg::Lock::Timeout=300 update </dev/null
  apt-get -q -o DPkg::Lock::Timeout=300 install --yes --no-install-recommends python3 sudo </dev/null
fi
