#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Options go to mongod, which listens on all addresses unless it is configured. Root hands over to the user mongodb.
set -e
case $1 in -*) set -- mongod "$@" ;; esac
case $(id -u):$1 in
  0:mongo*)
    if [ "$1" = mongod ]; then chown -R mongodb /data/db /data/configdb; fi
    exec setpriv --reuid=mongodb --regid=mongodb --clear-groups "$0" "$@"
    ;;
esac
case "$* " in
  *" --bind_ip"* | *" --config"[\ =]* | *" -f "*) ;;
  "mongod "*) set -- "$@" --bind_ip_all ;;
esac
exec "$@"
