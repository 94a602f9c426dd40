# SPDX-License-Identifier: GPL-3.0-or-later
"""The backup host's side of a connection to platform-neo4j, which runs beside the members of Neo4j that applications write to directly."""

from __future__ import annotations

import contextlib
import pathlib
import socket
import ssl
import typing as t

from ..backup_base.settings import Failure, Json, Problem
from .agent.transfer import Stream, hear, say, send

CLIENT = "/etc/platform-backup/neo4j"  # this host's certificate, and the settings of neo4j-admin
SILENCE = 3600.0  # seconds for which a member may work before it answers


@contextlib.contextmanager
def asked(config: Json, ca_file: str, request: Json) -> t.Iterator[tuple[Stream, Json]]:
    """The connection to the first member that accepts one, and its answer to the request. Raises Failure."""
    context = ssl.create_default_context(cafile=ca_file)
    context.load_cert_chain(f"{CLIENT}/public.crt", f"{CLIENT}/private.key")
    problems = []
    for address in config["agents"]:
        host, _separator, port = address.rpartition(":")
        try:
            connection = context.wrap_socket(socket.create_connection((host.strip("[]"), int(port)), timeout=15), server_hostname=host.strip("[]"))
        except OSError as exc:
            problems.append(f"{address}: {exc}")
            continue
        connection.settimeout(SILENCE)
        try:
            with connection, connection.makefile("rwb") as stream:
                say(stream, request)
                yield stream, hear(stream)
        except Problem as exc:
            raise Failure(exc.code, f"{address}: {exc.message}") from exc
        except OSError as exc:
            raise Failure("FAILED", f"{address}: {exc}") from exc
        return
    raise Failure("GONE", f"platform-neo4j.socket answers on no member of Neo4j. {'; '.join(problems)}")


@contextlib.contextmanager
def staged(config: Json, ca_file: str, folder: pathlib.Path, login: Json) -> t.Iterator[t.Callable[[], None]]:
    """Sends the graph in this directory to a member. The function returns once it answers there. Raises Failure."""

    def exchange() -> None:
        try:
            say(stream, {})
            hear(stream)
        except Problem as exc:
            raise Failure(exc.code, exc.message) from exc

    # pylint: disable-next=contextmanager-generator-missing-cleanup
    with asked(config, ca_file, {"do": "stage", "password": login["password"]}) as (stream, _ready):
        send(stream, folder)
        hear(stream)
        yield exchange
