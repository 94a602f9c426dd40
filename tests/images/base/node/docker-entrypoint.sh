#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Runs a program as it is. Options and scripts go to node.
case $1 in
  -*) ;;
  *) if program=$(command -v "$1") && [ -x "$program" ]; then exec "$@"; fi ;;
esac
exec node "$@"
