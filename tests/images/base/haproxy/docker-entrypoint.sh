#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs HAProxy in the foreground with a master process, and any other program as it is.
case $1 in
  haproxy) shift ;;
  -*) ;;
  *) exec "$@" ;;
esac
exec haproxy -W -db "$@"
