# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=dash
# Managed by novacorrente.platform, role app. `drain.sh SECONDS` tells the proxies of callers to use other members, and waits for what is under way.
# `drain.sh undo` ends that. It also ends by itself, in case the run was killed.
set -eu
busybox=/.platform/busybox
ask() { echo "$1" | $busybox nc 127.0.0.1 8406; }

if [ "$1" = undo ]; then
  ask 'clear table drained'
  exit
fi
now=$($busybox date +%s)
ask 'set table drained key 1 data.gpc0 1'
# Callers check once a second, and twice before they believe it.
$busybox sleep 3
while [ "$($busybox date +%s)" -lt $((now + $1)) ]; do
  # The fifth field of a backend's row is its open requests or connections.
  ask 'show stat' | $busybox grep -qE '^(app|app-reads|(tcp|http)-[0-9]+),BACKEND,[^,]*,[^,]*,[1-9]' || exit 0
  $busybox sleep 0.2
done
