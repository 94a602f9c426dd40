#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Writes the configuration of one instance (cache, queue or sentinel) and becomes its server.
#
# Redis and Sentinel rewrite their configuration files: roles and epochs are written to them at a failover. The release is
# immutable, so that file lies with the data and is made anew at each start from the release and from what must survive.
# shellcheck disable=SC2153,SC2154 # lib.sh reads these variables from the release.
set -eu
umask 077

. /etc/platform/lib.sh

instance=$1
file=/data/$instance.conf
members=$(echo "$MEMBERS" | wc -w)

is_member() {
  case " $MEMBERS " in
    *" $1 "*) true ;;
    *) false ;;
  esac
}

# master_said_by SENTINEL NAME: "epoch address replicas"; nothing where it does not answer.
master_said_by() {
  cli sentinel "$1" "$PORT_sentinel" SENTINEL MASTER "$2" 2>/dev/null | {
    key='' address='' epoch='' replicas=''
    while read -r line; do
      case $key in
        ip) address=$line ;;
        config-epoch) epoch=$line ;;
        num-slaves) replicas=$line ;;
      esac
      case $key in
        '') key=$line ;;
        *) key='' ;;
      esac
    done
    if [ -n "$address" ] && [ -n "$epoch" ]; then echo "$epoch $address $replicas"; fi
  }
}

# masters_said NAME: what the Sentinels that answer say, a line each, the newest epoch last.
masters_said() {
  {
    for sentinel in $MEMBERS; do master_said_by "$sentinel" "$1" & done
    wait
  } | sort -n
}

# agreed_master NAME: sets $master to that of the newest epoch, once a majority of all Sentinels has answered.
agreed_master() {
  answers=$(masters_said "$1")
  [ -n "$answers" ] || return 1
  answered=$(echo "$answers" | wc -l)
  [ "$answered" -gt $((members / 2)) ] || return 1
  master=$(echo "$answers" | tail -n 1 | cut -d ' ' -f 2)
  [ -f "$file" ] || can_begin "$1"
}

# servers_beside NAME: the other members where a server listens, also one that still loads its data or answers with an error.
servers_beside() {
  for member in $MEMBERS; do
    if [ "$member" != "$SELF" ] && ! cli sentinel "$member" "$(port_of "$1")" PING 2>&1 | grep -q 'Connection refused'; then printf '%s ' "$member"; fi
  done
}

# ask_for_failover NAME SERVERS: an election may not help, as the Sentinels of new members know no replicas, and win it in vain.
ask_for_failover() {
  echo "The data of $1 are on its replicas; asking the Sentinels to make one of them the master." >&2
  for sentinel in $MEMBERS; do
    if cli admin "$sentinel" "$PORT_sentinel" SENTINEL FAILOVER "$1" >&2; then return; fi
  done
  # A Sentinel that was restarted long after the loss takes the replica's data for too old, until the replica is restarted, too.
  if [ -n "$2" ]; then echo "All refuse. If that goes on, run 'docker restart redis-$1-1' on the host that has the data: $2" >&2; fi
}

# can_begin NAME: whether a member that has no data yet can start beside $master. Where it has taken the place of a lost one, the others may still have them:
# they would copy its emptiness if it were the master, and might elect it while there is none.
can_begin() {
  if [ "$master" != "$SELF" ]; then
    cli sentinel "$master" "$(port_of "$1")" PING >/dev/null 2>&1
    return
  fi
  if echo "$answers" | grep -q ' [1-9][0-9]*$'; then
    servers=$(servers_beside "$1")
    if [ $((waited % 10)) -eq 9 ]; then ask_for_failover "$1" "$servers"; fi
    if [ -n "$servers" ] || [ "$answered" -lt "$members" ]; then
      alone=0
      return 1
    fi
  elif [ "$answered" -eq "$members" ]; then
    return
  fi
  # All have lost their data, unless a replica is just being restarted, or known to a Sentinel that does not answer yet.
  alone=$((alone + 1))
  [ "$alone" -gt "$PATIENCE" ]
}

# master_of NAME: who is master now. A member never makes itself the master: after an absence another may have been elected.
master_of() {
  remembered=$(sed -n 's/^replicaof \([^ ]*\) .*/\1/p' "$file" 2>/dev/null | tail -n 1)
  waited=0 alone=0
  while true; do
    if agreed_master "$1"; then
      echo "$master"
      return
    fi
    if [ "$waited" -ge "$PATIENCE" ] && [ -n "$remembered" ] && [ "$remembered" != "$SELF" ]; then
      echo "No majority of the Sentinels answers; starting as a replica of $remembered, as before." >&2
      echo "$remembered"
      return
    fi
    if [ $((waited % 10)) -eq 0 ]; then
      echo "Waiting for a majority of the Sentinels ($MEMBERS) to name a master of $1 that has its data." >&2
    fi
    sleep 1
    waited=$((waited + 1))
  done
}

# acl_of_this_version: Redis 7.0 does not start with rules that name CLIENT SETINFO, which came with 7.2. It gets a copy without it.
acl_of_this_version() {
  case $(redis-server --version) in
    *" v=7.0."*)
      sed 's/ +client|setinfo//g' "/run/secrets/$instance.acl" >"/data/$instance.acl"
      echo "aclfile /data/$instance.acl"
      ;;
  esac
}

start_server() {
  master=$(master_of "$instance")
  {
    echo "include /etc/platform/common.conf"
    echo "include /etc/platform/data.conf"
    echo "include /etc/platform/$instance.conf"
    echo "include /run/secrets/replication.conf"
    acl_of_this_version
    # A master that has lost all its replicas refuses writes, as another may have been elected meanwhile.
    if [ "$instance" = queue ]; then echo "min-replicas-to-write $MIN_REPLICAS"; fi
    if [ "$master" != "$SELF" ]; then echo "replicaof $master $(port_of "$instance")"; fi
  } >"$file.new"
  mv "$file.new" "$file"
  exec redis-server "$file"
}

# state_of PATTERN: lines of the last run's file.
state_of() {
  if [ -f "$file" ]; then grep -E "$1" "$file" || true; fi
}

start_sentinel() {
  password=$(cat /run/secrets/sentinel_password)
  {
    cat /etc/platform/common.conf /etc/platform/sentinel.conf
    acl_of_this_version
    echo "sentinel sentinel-user sentinel"
    echo "sentinel sentinel-pass \"$password\""
    state_of '^sentinel (myid|current-epoch) '
    for name in cache queue; do
      master=$(state_of "^sentinel monitor $name " | cut -d ' ' -f 4)
      # A new member may be listed first, and the others would never take the master that it names for theirs: where they have one, it counts.
      is_member "$master" || master=$(masters_said "$name" | tail -n 1 | cut -d ' ' -f 2)
      is_member "$master" || master=$BOOTSTRAP
      echo "sentinel monitor $name $master $(port_of "$name") $QUORUM"
      echo "sentinel auth-user $name sentinel"
      echo "sentinel auth-pass $name \"$password\""
      echo "sentinel down-after-milliseconds $name $DOWN_AFTER"
      echo "sentinel failover-timeout $name $FAILOVER_TIMEOUT"
      echo "sentinel parallel-syncs $name 1"
      state_of "^sentinel (config-epoch|leader-epoch) $name "
      state_of "^sentinel known-(replica|sentinel) $name " | while read -r words; do
        # shellcheck disable=SC2086
        set -- $words
        if is_member "$4"; then echo "$words"; fi
      done
    done
  } >"$file.new"
  mv "$file.new" "$file"
  echo "$live_checksum" >/data/live.sha256
  exec redis-server "$file" --sentinel
}

case $instance in
  sentinel) start_sentinel ;;
  cache | queue) start_server ;;
  *)
    echo "Unknown instance: $instance" >&2
    exit 2
    ;;
esac
