# SPDX-License-Identifier: GPL-3.0-or-later
"""One connection of the backup host. Its certificate allows it to read the graph. To replace the graph it also needs the administrator's password."""

from __future__ import annotations

import contextlib
import hmac
import shutil
import socket
import ssl
import time
import typing as t

from ....plugins.module_utils._base.locks import locked
from ...backup_base.connections import keep_alive
from ...backup_base.settings import Json, Problem
from . import replace, snapshot
from .member import Member
from .transfer import Stream, hear, receive, say, send

GREETING, SILENCE = 10.0, 600.0  # seconds for the handshake, and for any later read or write
# Seconds for which a staged graph waits, while other stores are loaded.
STAGED = 86400.0
# The lock of the connection that owns the directory `incoming`.
STAGING = "staging.lock"


@contextlib.contextmanager
def alone(member: Member, wait: bool = True) -> t.Iterator[None]:
    """One copy or restore at a time. Raises BlockingIOError where it is not to wait."""
    member.work.mkdir(exist_ok=True, mode=0o700)
    with locked(member.work / "lock", wait) as is_free:
        if not is_free:
            raise BlockingIOError
        # Whoever held the lock before may have been killed together with its child.
        snapshot.resume(member.process())
        yield


def give(member: Member, stream: Stream, waits: bool) -> None:
    """If it ``waits``, it copies what it can, and takes the rest when the backup host says so."""
    pid = member.process()
    if not pid:
        raise Problem("GONE", "Neo4j does not run. The next backup tries again.")
    # A database that has failed must not become the newest backup.
    transaction = member.query("MATCH (n) RETURN 1 LIMIT 1").transaction
    # What a killed restore has sent could take the room that the copy needs.
    with locked(member.work / STAGING, wait=False) as is_free:
        if is_free:
            shutil.rmtree(member.work / replace.INCOMING, ignore_errors=True)

    def await_others() -> None:
        if waits:
            say(stream, {"waits": True})
            hear(stream)

    moment, pause = snapshot.take(member.data, member.work / "copy", pid, member.max_pause, await_others)
    say(stream, {"moment": moment, "pause": pause, "transaction": transaction, "replaced": replace.kept(member.work)})
    send(stream, member.work / "copy")


def demand_no_order(member: Member) -> None:
    if (member.work / replace.ORDER).exists():
        advice = "journalctl -u platform-neo4j-restore on the member."
        raise Problem("BUSY", f"A restore of the graph has not ended yet: {advice}")


def stage(member: Member, stream: Stream) -> None:
    """Receives a graph, and puts it into place at the next message. Backups go on until then."""
    member.work.mkdir(exist_ok=True, mode=0o700)
    with locked(member.work / STAGING):
        demand_no_order(member)
        try:
            say(stream, {})
            receive(stream, member.work / replace.INCOMING)
            replace.demand_whole(member.work, member.edition)
            say(stream, {})
            hear(stream)
        except (Problem, OSError):
            shutil.rmtree(member.work / replace.INCOMING, ignore_errors=True)
            raise
        with alone(member):
            replace.order(member)
        say(stream, {})


def answer(member: Member, stream: Stream, request: Json) -> None:
    """Raises Problem."""
    if request.get("do") == "clock":
        say(stream, {"time": time.time()})
    elif request.get("do") == "stage":
        if not hmac.compare_digest(str(request.get("password")).encode(), member.password.encode()):
            needed = "neo4j_password as this host has it: run playbooks/backup_host.yml after a change."
            raise Problem("REFUSED", f"Nothing was changed. A restore needs {needed}")
        stage(member, stream)
    elif request.get("do") not in ("copy", "release") or member.edition != "community":
        raise Problem("REFUSED", f"A member of the edition {member.edition} has no command {request.get('do')!r}.")
    else:
        with alone(member):
            demand_no_order(member)
            if request["do"] == "release":
                replace.release(member.work, request["replaced"])
                say(stream, {})
            else:
                give(member, stream, bool(request.get("waits")))


def serve(member: Member, connection: socket.socket) -> None:
    """The member's certificate is read for each connection, so a renewed one needs no restart. Raises OSError where the connection fails."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.minimum_version, context.verify_mode = ssl.TLSVersion.TLSv1_2, ssl.CERT_REQUIRED
    context.load_verify_locations(member.ca_file)
    context.load_cert_chain(f"{member.root}/live/tls/public.crt", f"{member.root}/live/private/private.key")
    connection.settimeout(GREETING)
    with context.wrap_socket(connection, server_side=True) as secure, secure.makefile("rwb") as stream:
        secure.settimeout(SILENCE)
        certificate: t.Any = secure.getpeercert()
        try:
            request = hear(stream)
            if not any(kind == "IP Address" and name in member.clients for kind, name in certificate.get("subjectAltName", ())):
                raise Problem("REFUSED", "The certificate is not one of a backup host.")
            if request.get("do") == "stage":
                keep_alive(secure)
                secure.settimeout(STAGED)
            answer(member, stream, request)
        except (Problem, OSError) as exc:
            problem = exc if isinstance(exc, Problem) else Problem("FAILED", str(exc))
            print(problem, flush=True)
            say(stream, {"problem": problem.code, "message": problem.message})
