# shellcheck shell=sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs in a Sentinel's container. Arguments: the new quorum, then the addresses of the members that stay.
set -eu
quorum=$1
shift
staying=" $* "
# shellcheck source=/dev/null
. /etc/platform/lib.sh

sentinel() { cli admin "$SELF" "$(port_of sentinel)" SENTINEL "$@"; }
field() { sentinel MASTER "$name" | sed -n "/^$1\$/{n;p;}"; }
master_stays() { case $staying in *" $(field ip) "*) [ "$(field flags)" = master ] ;; *) false ;; esac; }
others_are_known() { sentinel CKQUORUM "$name" >/dev/null 2>&1 && { [ "$quorum" = 1 ] || [ "$(field num-slaves)" -gt 0 ]; }; }

await() { # CONDITION MESSAGE
  for _second in $(seq 90); do
    if "$1"; then return 0; fi
    sleep 1
  done
  echo "$2" >&2
  return 1
}

# A Sentinel learns the replicas from the master, so it must not be reset while that is the stopped member.
for name in cache queue; do
  await master_stays "The $name has no master among the members that stay."
done
for name in cache queue; do
  sentinel RESET "$name"
  sentinel SET "$name" quorum "$quorum"
done
for name in cache queue; do
  await others_are_known "The Sentinel has not found the other members of the $name again."
done
