#!/bin/bash
# SPDX-License-Identifier: GPL-3.0-or-later
# Gitea reads only a file, so this writes one from DATABASE_URL and REDIS_URL.
set -eu
[[ $DATABASE_URL =~ ://([^:]+):([^@]+)@([^/]+)/(.+) ]]
cat >/tmp/app.ini <<END
WORK_PATH = /tmp/gitea
[server]
HTTP_PORT = 8080
ROOT_URL = https://shop.lab.test/
DISABLE_SSH = true
[security]
INSTALL_LOCK = true
[oauth2]
JWT_SIGNING_ALGORITHM = HS256
[database]
DB_TYPE = postgres
USER = ${BASH_REMATCH[1]}
PASSWD = ${BASH_REMATCH[2]}
HOST = ${BASH_REMATCH[3]}
NAME = ${BASH_REMATCH[4]}
[session]
PROVIDER = redis
PROVIDER_CONFIG = $REDIS_URL
[cache]
ADAPTER = redis
HOST = $REDIS_URL
[queue]
TYPE = redis
CONN_STR = $REDIS_URL
[indexer]
ISSUE_INDEXER_TYPE = db
[cron.update_checker]
ENABLED = false
END
exec gitea web --config /tmp/app.ini
