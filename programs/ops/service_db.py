# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs of `corrente db` whose client runs in a server's own container.

That is a stateful service, whose variables have the login, or a server that restore_beside.yml has started.
"""

from __future__ import annotations

import json
import os
import pathlib
import sys
import tempfile

from ..backup_base.restored import container_of
from ..ops_base.session import Refusal, audit, docker
from .db import hold
from .members import PROXY, members
from .one_off import LAUNCHER, attached, new_mark

# The variables of the official images of MariaDB and MySQL. Without a user, root logs in.
MARIADB_LOGIN = r"""
setting() {
  for name in "MARIADB_$1" "MYSQL_$1"; do
    eval "value=\${$name:-} file=\${${name}_FILE:-}"
    if [ -n "$value" ]; then printf %s "$value"; return; fi
    if [ -n "$file" ]; then /.platform/busybox cat "$file"; return; fi
  done
}
user=$(setting USER) database=$(setting DATABASE)
if [ -n "$user" ]; then MYSQL_PWD=$(setting PASSWORD); else MYSQL_PWD=$(setting ROOT_PASSWORD); fi
export MYSQL_PWD MYSQL_HISTFILE=/dev/null
client() {
  program=$(command -v "$1" || command -v "$2") || { echo "The image has neither $1 nor $2." >&2; exit 127; }
  shift 2
  exec "$program" --user="${user:-root}" --default-character-set=utf8mb4 "$@"
}
"""
MARIADB_SHELL = 'client mariadb mysql ${database:+"--database=$database"} "$@"'
MARIADB_DUMP = """
client mariadb-dump mysqldump --single-transaction --no-tablespaces --hex-blob ${database:+"$database"} "$@"
"""
RABBITMQ_SHELL = """
[ $# = 0 ] || exec rabbitmqctl "$@"
[ ! -t 0 ] || echo "This is a shell beside RabbitMQ. Try: rabbitmqctl list_queues"
exec /.platform/busybox sh
"""
OTHER_SHELL = """
[ $# = 0 ] || exec /.platform/busybox sh /.platform/launch.sh "$@"
[ ! -t 0 ] || echo "This is a shell beside the server, with its variables. Start the image's client here."
exec /.platform/busybox sh
"""
# By kind of server and action. Each gets the operator's arguments.
SCRIPTS = {
    ("mariadb", "shell"): MARIADB_LOGIN + MARIADB_SHELL,
    ("mariadb", "dump"): MARIADB_LOGIN + MARIADB_DUMP,
    ("rabbitmq", "shell"): RABBITMQ_SHELL,
    ("other", "shell"): OTHER_SHELL,
}
# The fourth line of postmaster.pid is the port. The server trusts its socket.
RESTORED_PSQL = """
port=$(sed -n 4p /var/tmp/data/postmaster.pid) major=$(cat /var/tmp/data/PG_VERSION)
export PGDATABASE="$1" PGCLIENTENCODING=UTF8 PSQL_HISTORY=/dev/null
shift
[ -t 0 ] || set -- --set=ON_ERROR_STOP=1 "$@"
exec "/usr/lib/postgresql/$major/bin/psql" --host=/tmp --port="$port" --username=postgres "$@"
"""


def container_for(name: str, restored: bool) -> str:
    """Raises Refusal."""
    if not restored:
        for each in members(name):
            if each["service"] != PROXY and each["state"] in ("healthy", "starting", "unhealthy"):
                return str(each["id"])
        raise Refusal(f"{name} does not run on this host. Run `corrente status`.")
    container = container_of(name)
    if not docker("ps", "--quiet", f"--filter=name=^{container}$").split():
        raise Refusal(f"No restored {name} runs. Start one: corrente playbook restore_beside -e restore_tier={name}")
    return container


def client_open(name: str, kind: str, action: str, restored: bool) -> int:
    """Holds the words of a client for client_run. The arguments come as a line of input, since they may be secret."""
    arguments, container = json.loads(sys.stdin.buffer.readline()), container_for(name, restored)
    audit(f"db {action}", service=name, restored=restored)
    if kind == "postgresql":
        words = [container, "sh", "-c", RESTORED_PSQL, "sh", *arguments]
    else:
        words = [container, *LAUNCHER, *LAUNCHER[:2], "-c", SCRIPTS[kind, action], "sh", *arguments]
    with tempfile.TemporaryFile("w", dir="/run") as file:
        json.dump(words, file)
        file.flush()
        return hold(f"/proc/{os.getpid()}/fd/{file.fileno()}")


def client_run(path: str, terminal: bool) -> int:
    mark = new_mark()
    # Docker's own keys begin with Ctrl-P, which shells use for their history.
    options = ["--tty", "--detach-keys=ctrl-^,ctrl-^"] if terminal else []
    words = json.loads(pathlib.Path(path).read_bytes())
    return attached(["exec", "--interactive", *options, f"--env={mark}", *words], mark)
