# SPDX-License-Identifier: GPL-3.0-or-later
"""What the playbook asks of the old server."""

from __future__ import annotations

import contextlib
import math
import os

from ...plugins.module_utils._base import files
from ...plugins.module_utils._base.files import Json
from ...plugins.module_utils._base.locks import locked
from ...plugins.module_utils._base.times import wait_until
from ...plugins.module_utils._host import deployments, moves
from . import link, system
from .members import Members, outermost
from .records import Leaving, Platform
from .switch import Switch
from .system import MoveError, run
from .traffic import Traffic

RESUMER = "platform-move-resume.service"
COPIER, SWITCHER = "platform-move@copy.service", "platform-move@switch.service"
# Whoever changes the record holds it.
LOCK = moves.STATE / "leaving.lock"


def settled() -> Json:
    """The record, once no switch is under way."""
    wait_until(lambda: not system.active(SWITCHER), math.inf, 0.5)
    work("resume")
    return files.read_json(moves.LEAVING, {})


def describe(platform: Json, host: str) -> Json:
    """Checks that the platform can move to ``host``, unless it has."""
    record, known = settled(), Platform(**platform)
    if record.get("phase") == moves.FORWARDING and record["host"] == host:
        return {"moved": True}
    if objection := moves.objection():
        raise MoveError(objection)
    members = Members(known)
    if differing := members.current().keys() ^ known.uses.keys():
        raise MoveError(f"Only one of the inventory and the old server has {', '.join(sorted(differing))}.")
    if faulty := members.faulty():
        raise MoveError(f"Not healthy on the old server: {', '.join(faulty)}. Fix that first.")
    traffic = Traffic(known.root)
    traffic.state()
    directories = [*members.data(), *outermost([*known.needed, *known.kept])]
    login = {"key": link.public_key(), "group": traffic.sockets.stat().st_gid}
    return {"moved": False, "directories": directories, "machine": os.uname().machine, **login}


def places_of(host: str, port: int, via: str, own: str) -> list[tuple[str, int]]:
    """Where the new server may answer. The controller's name for it may be an alias, or lead through a jump host."""
    places = []
    for text in [via] if via else [f"{host}:{port}", own]:
        address, _colon, number = text.partition(":")
        places.append((address, int(number or own.partition(":")[2])))
    return list(dict.fromkeys(places))


def connect(record: Leaving, places: list[tuple[str, int]]) -> link.Link:
    """Records the first place that answers. Only the new server has the host key that SSH demands there."""
    errors = []
    for address, port in places:
        record.save(address=address, port=port)
        connection = link.Link(record)
        try:
            connection.ask("stop")
            return connection
        except MoveError as error:
            errors.append(str(error))
    advice = "Check the firewalls, or name another address with `corrente move --via ADDRESS` (move_via)."
    raise MoveError("\n".join([*errors, f"The old server has to reach the new one by SSH. {advice}"]))


def begin(platform: Json, host: str, port: int, token: str, host_keys: list[str], via: str, own: str) -> None:
    """Gives the new server what it needs to be set up. ``own`` is its own address and port for SSH."""
    run("systemctl", "stop", COPIER)
    with locked(LOCK):
        if objection := moves.objection():
            raise MoveError(objection)
        before, known = files.read_json(moves.LEAVING, {}), Platform(**platform)
        record = Leaving(known, host, port, token, Members(known).current())
        record.save(copied=before["copied"] if before.get("token") == token else {})
        files.write(link.KNOWN_HOSTS, "".join(f"new {key}\n" for key in host_keys))
        run("systemctl", "enable", RESUMER)
        connection = connect(record, places_of(host, port, via, own))
        connection.copy(outermost([*known.needed, deployments.directory_of(known.root)]), is_live=True)


def work(job: str) -> None:
    """For systemd. ``job`` is a method of Switch."""
    with locked(LOCK):
        if not moves.LEAVING.exists():
            return
        record = Leaving.load()
        if job != "resume":
            if record.phase != moves.COPYING:
                return
            record.save(error="")
        try:
            getattr(Switch(record), job)()
        except Exception as error:
            with contextlib.suppress(OSError):
                Leaving.load().save(error=str(error) or type(error).__name__)
            raise


def perform(job: str) -> Json:
    """Waits for a job, which goes on if this process ends."""
    try:
        run("systemctl", "start", f"platform-move@{job}.service")
    except MoveError as error:
        if (record := settled())["phase"] != moves.FORWARDING:
            raise MoveError(f"The platform stays on the old server. {record['error'] or error}") from None
    return Leaving.load().seconds


def forward() -> None:
    """For systemd."""
    if moves.LEAVING.exists():
        words = link.Link(Leaving.load()).forwarder()
        os.execvp(words[0], words)


def cancel() -> None:
    run("systemctl", "stop", COPIER)
    settled()
    with locked(LOCK):
        if files.read_json(moves.LEAVING, {}).get("phase", moves.COPYING) != moves.COPYING:
            raise MoveError("The platform has moved already. To return, move it to the old server.")
        run("systemctl", "disable", "--now", link.FORWARDER, RESUMER)
        moves.LEAVING.unlink(missing_ok=True)


def stop_forwarding() -> None:
    """The record stays, so that nobody starts the old data."""
    run("systemctl", "disable", "--now", link.FORWARDER)
