# SPDX-License-Identifier: GPL-3.0-or-later
# shellcheck shell=dash
# Shared by start.sh and reload.sh.

# Taken before the files are used, so that a change in between counts as not loaded.
# shellcheck disable=SC2034
live_checksum=$(cat /live/members.env /live/tls/tls.crt /live/tls/ca.crt | sha256sum)

# shellcheck source=/dev/null
. /etc/platform/cluster.env
# shellcheck source=/dev/null
. /live/members.env

port_of() {
  eval "echo \"\$PORT_$1\""
}

# cli USER HOST PORT words... : the password travels in the environment of redis-cli only, not in its arguments.
# redis-cli has no timeout of its own before 7.4.
cli() {
  user=$1 host=$2 port=$3
  shift 3
  REDISCLI_AUTH=$(cat "/run/secrets/${user}_password") timeout 3 redis-cli -e --tls --cacert /live/tls/ca.crt \
    --user "$user" --no-auth-warning -h "$host" -p "$port" "$@"
}
