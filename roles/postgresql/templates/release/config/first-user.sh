#!/bin/sh
# SPDX-License-Identifier: GPL-3.0-or-later
# Creates the members' user $1 in a new cluster. Patroni adds the connection string $2, and sets the password afterwards.
set -eu

psql --no-psqlrc --quiet --set=ON_ERROR_STOP=1 --set=name="$1" "$2" <<'SQL'
SET synchronous_commit = local;
CREATE ROLE :"name" SUPERUSER;
SQL
