# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the extensions of an image with those that a member needs."""

from __future__ import annotations

import contextlib
import json
import os
import typing as t

from .._base import docker
from .._base.files import text_of
from .cluster import PSYCOPG_ERROR, Cluster, ClusterError

# An extension that the running image lacks too is no reason to refuse the next image.
USED = "SELECT name FROM pg_catalog.pg_available_extensions WHERE installed_version IS NOT NULL AND name <> 'plpgsql'"
LIST = 'PATH="/usr/lib/postgresql/$1/bin:$PATH"; ls "$(pg_config --sharedir)/extension"'
TIMEOUT = 120.0


def used_by(directory: str, address: str) -> dict[str, list[str]]:
    """The databases by extension. A member that is down has none, because the rollout may be what starts it."""
    found: dict[str, list[str]] = {}
    login = text_of(os.path.join(directory, "current/secrets/login.json"))
    if not login or PSYCOPG_ERROR:
        return found
    given = {"members": [{"name": "own", "address": address}], "ports": {}, "login": json.loads(login)}
    try:
        cluster = Cluster({**given, "login_file": None, "tls_directory": os.path.join(directory, "live/tls")})
        with cluster.server("own") as session:
            databases = [row["datname"] for row in session.rows("SELECT datname FROM pg_database WHERE datallowconn")]
    except (ClusterError, OSError):
        return found
    for database in sorted(databases):
        with contextlib.suppress(ClusterError), cluster.server("own", database, TIMEOUT) as session:
            session.rows("SET search_path = pg_catalog")
            for row in session.rows(USED):
                found.setdefault(row["name"], []).append(database)
    return found


def available_in(image: str, directory: str) -> set[str]:
    """For the major version of the member's data. Raises ClusterError."""
    major = text_of(os.path.join(directory, "data/server/pgdata/PG_VERSION")).strip()
    options = ("--rm", "--network=none", "--read-only", "--cap-drop=ALL", "--entrypoint=sh")
    code, listed, said = docker.run("run", *options, image, "-c", LIST, "list", major, timeout=TIMEOUT)
    if code:
        raise ClusterError(said)
    return {os.path.splitext(name)[0] for name in listed.split() if name.endswith(".control")}


def refusal(available: t.Collection[str], wanted: t.Iterable[str], used: t.Mapping[str, list[str]]) -> str:
    """Empty if the image has all that is needed."""
    lines = []
    for name in sorted({*wanted, *used}.difference(available)):
        who = f"is in use in {', '.join(used[name])}" if name in used else "the inventory asks for"
        lines.append(f"postgresql_image lacks the extension {name}, which {who}.")
    advice = "Add it to the image as docs/guides/postgresql-extensions.md shows, and run `corrente deploy`."
    return " ".join([*lines, advice, f"The image has {', '.join(sorted(available))}."]) if lines else ""
