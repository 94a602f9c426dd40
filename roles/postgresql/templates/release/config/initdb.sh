#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# What Patroni runs as initdb.
set -eu

python3 -B /etc/platform/check_empty.py
exec python3 -B /etc/platform/new_cluster.py "$@"
