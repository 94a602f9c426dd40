#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Options and a configuration file go to redis-server. Root hands a server and its data to the user redis, if it may.
set -e
case $1 in -* | *.conf) set -- redis-server "$@" ;; esac
if [ "$(umask)" = 0022 ]; then umask 077; fi
as_redis="setpriv --reuid=redis --regid=redis --clear-groups"
case $(id -u):${1##*/} in
  0:redis-server | 0:redis-sentinel)
    if $as_redis true 2>/dev/null; then
      chown -R redis . || true
      exec $as_redis "$@"
    fi
    ;;
esac
exec "$@"
