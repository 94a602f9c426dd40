#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Makes a running instance use new certificates and members. Redis changes its settings. Sentinel can only restart,
# which takes a fraction of a second, one member after the other.
set -eu

. /etc/platform/lib.sh

instance=$1

# The certificate is not verified, since the one that is being replaced may have expired.
own() {
  cli admin "$SELF" "$(port_of "$instance")" --insecure "$@"
}

# A master would refuse writes if it required replicas that do not have its data yet.
await_replicas() {
  waited=0
  while info=$(own INFO replication); do
    case $info in *role:slave*) return 0 ;; esac
    [ "$(echo "$info" | grep -c state=online)" -lt "$MIN_REPLICAS" ] || return 0
    [ "$waited" -lt $((5 * PATIENCE)) ] || break
    waited=$((waited + 1))
    sleep 1
  done
  echo "After $waited s the queue has fewer replicas than redis_queue_min_replicas, which is $MIN_REPLICAS." >&2
  return 1
}

if [ "$instance" = sentinel ]; then
  # A new release has started with these files. A restart would come after its gate, while the next member goes down.
  # shellcheck disable=SC2154 # lib.sh sets it.
  [ "$(cat /data/live.sha256 2>/dev/null)" != "$live_checksum" ] || exit 0
  # In the background, since this command would end with the server and count as failed. Docker starts it again.
  (sleep $((1 + INDEX * 3)) && own SHUTDOWN) </dev/null >/dev/null 2>&1 &
  exit 0
fi
own CONFIG SET tls-cert-file /live/tls/tls.crt tls-key-file /live/tls/private/tls.key \
  tls-ca-cert-file /live/tls/ca.crt >/dev/null
if [ "$instance" = queue ]; then
  [ "$(own CONFIG GET min-replicas-to-write | tail -n 1)" -ge "$MIN_REPLICAS" ] || await_replicas
  own CONFIG SET min-replicas-to-write "$MIN_REPLICAS" >/dev/null
fi
