# SPDX-License-Identifier: GPL-3.0-or-later
"""Puts a restored PostgreSQL into the platform, physically or database by database. A drill runs both ways up to the exchange."""

from __future__ import annotations

import contextlib
import dataclasses
import os
import pathlib
import time
import typing as t

from ...plugins.module_utils._base.locks import locked
from ..backup_base.containers import Revived, Scratch, wait
from ..backup_base.drivers import names_in
from ..backup_base.settings import Failure, Json, demand_space, size, usable, write
from . import logical, physical
from .client import DATABASES, Endpoint, Space, primary, programs_of, quoted, space_of
from .restore import UID, Copy, server_options

LEFTOVERS = "-(restoring|replaced)$"
RESTORE_PORT = 5433
WAL_SIZE = 2**30  # max_wal_size, by which a load can grow a server's log
Exchange = t.Callable[[], list[str]]


@dataclasses.dataclass(frozen=True)
class Situation:
    """`unready` are members that cannot take a data directory, and `newer` databases that the backup lacks. A `rebuilt` cluster was just created by a
    disaster recovery, and `opens` says that the tier's image has the backup's major version.
    """

    only: str = ""
    opens: bool = True
    unready: t.Sequence[str] = ()
    port_problems: t.Sequence[str] = ()
    newer: t.Sequence[str] = ()
    rebuilt: bool = False
    other_architecture: bool = False


def why_logical(situation: Situation) -> str:
    """Why the restore cannot be physical; nothing if it can."""
    if situation.only:
        return "the other databases stay"
    if not situation.opens:
        return "the tier's image does not have the backup's major version"
    # The order in some indexes depends on whether the processor's `char` is signed.
    if situation.other_architecture:
        return "the backup is from another processor architecture"
    if situation.unready:
        return f"{', '.join(situation.unready)} cannot take a data directory now"
    if situation.port_problems:
        return situation.port_problems[0]
    if situation.newer and not situation.rebuilt:
        return f"the backup lacks {', '.join(situation.newer)}, which stays in use"
    return ""


def lack_of_space(spaces: t.Mapping[str, Space], needed: int) -> str:
    spare = {address: usable(space.total, space.free) for address, space in spaces.items()}
    short = [f"{address} can spare {free >> 20} MiB" for address, free in spare.items() if free < needed]
    return f"Each member needs {needed >> 20} MiB for the restored data beside its own, but {' and '.join(short)}." if short else ""


def members_of(config: Json, ca_file: str) -> list[Endpoint]:
    return [Endpoint.of(address, config, ca_file) for address in config["members"]]


def spaces_of(members: t.Sequence[Endpoint]) -> dict[str, Space]:
    """Of those that answer."""
    found = {}
    for member in members:
        with contextlib.suppress(Failure):
            if space := space_of(member):
                found[member.address] = space
    return found


def demand_room(members: t.Sequence[Endpoint], needed: int) -> None:
    if lack := lack_of_space(spaces_of(members), needed):
        raise Failure("NO_ROOM", f"Nothing was changed. {lack}")


def can_receive(member: Endpoint, major: int) -> bool:
    with contextlib.suppress(Failure), member.connect() as server:
        files = ["/etc/platform/receive.py", f"{programs_of(major)}/postgres"]
        return all(server.value("SELECT (pg_stat_file(%s, true)).size", file) for file in files)
    return False


def port_problems(config: Json, members: t.Sequence[Endpoint]) -> list[str]:
    found = [physical.port_problem(member, config.get("restore_port", RESTORE_PORT)) for member in members]
    return [problem for problem in found if problem]


def databases_in(copy: Copy) -> dict[str, int]:
    """With their sizes. What other restores had left at the time of the backup is dropped."""
    with copy.endpoint.connect() as server:
        logical.drop_databases(server, LEFTOVERS)
        return {name: server.value("SELECT pg_database_size(%s)", name) for name in server.column(DATABASES)}


def with_log(data: int) -> int:
    return data + min(data, WAL_SIZE)


def situation_of(config: Json, ca_file: str, copy: Copy, only: str) -> tuple[Situation, Endpoint, dict[str, int]]:
    """Also returns the primary, and the backup's databases. `config` has the login."""
    members, databases = members_of(config, ca_file), databases_in(copy)
    with primary(config, ca_file, "postgres") as server, copy.endpoint.connect() as restored:
        system = "SELECT system_identifier FROM pg_control_system()"
        logical.drop_databases(server, "-restoring$")
        situation = Situation(
            only=only,
            opens=copy.image == config["image"],
            unready=[member.address for member in members if not can_receive(member, copy.major)],
            port_problems=[] if only else port_problems(config, members),
            newer=[name for name in server.column(DATABASES) if name not in databases],
            rebuilt=config["recovery"] and server.value(system) != restored.value(system),
            other_architecture=copy.architecture not in ("", server.architecture()),
        )
        return situation, Endpoint.of(server.address, config, ca_file), databases


@contextlib.contextmanager
def staged(
    config: Json,
    ca_file: str,
    _home: pathlib.Path,
    revived: Revived,
    login: Json,
    only: str,
) -> t.Iterator[Exchange]:
    """Stages the databases that `only` names, or all that the backup has. Others stay, and so do the users."""
    copy: Copy = revived.detail
    config = {**config, **login}
    situation, live, databases = situation_of(config, ca_file, copy, only)
    if reason := why_logical(situation):
        names = names_in(only) or list(databases)
        check_databases(config, ca_file, copy, databases, names)
        staging = staged_databases(config, copy, live, names, reason)
    else:
        staging = staged_cluster(config, copy, live, situation.newer)
    with staging as exchange:
        yield exchange


def check_databases(config: Json, ca_file: str, copy: Copy, databases: t.Mapping[str, int], names: t.Sequence[str]) -> None:
    """Raises Failure unless the backup has these databases, and they fit."""
    unknown = [name for name in names if name not in databases or len(name.encode()) > logical.LONGEST]
    if unknown:
        raise Failure("NOT_THERE", f"Nothing was changed. {', '.join(unknown)} cannot be restored. The backup has the databases {', '.join(databases)}.")
    needed = sum(databases[name] for name in names)
    demand_room(members_of(config, ca_file), with_log(needed))
    demand_space(copy.home, needed, "The write-ahead log of the restore")


@contextlib.contextmanager
def staged_databases(
    config: Json,
    copy: Copy,
    live: Endpoint,
    names: t.Sequence[str],
    reason: str,
) -> t.Iterator[Exchange]:
    def exchange() -> list[str]:
        with locked(config["lock"]):
            kept = logical.exchange(live, names)
        notes = [f"the database {name} is kept until the next backup has succeeded" for name in kept]
        return [f"restored by pg_dump, because {reason}", *notes]

    try:
        for name in names:
            logical.stage(copy, config["image"], live, name)
        yield exchange
    finally:
        with contextlib.suppress(Failure), live.connect() as server:
            logical.drop_databases(server, "-restoring$")


@contextlib.contextmanager
def staged_cluster(config: Json, copy: Copy, live: Endpoint, newer: t.Sequence[str]) -> t.Iterator[Exchange]:
    members, number = members_of(config, live.ca_file), int(time.time())
    notes = [] if copy.architecture else physical.rebuild_trigram_indexes(copy)
    receivers: list[physical.Receiver] = []

    def exchange() -> list[str]:
        with locked(config["lock"]):
            physical.commit(receivers)
            physical.wait_for_members(config, live.ca_file, number)
        kept = f"each member keeps data/server/replaced-{number} until the next backup has succeeded"
        return [f"restored physically, as PostgreSQL {copy.major}", kept, *notes]

    physical.adopt_users(copy, live)
    for name in newer:
        logical.transfer(copy, config["image"], live, copy.endpoint, name)
    system = physical.shut_down(copy, live)
    demand_room(members, size(copy.home / copy.base))
    with contextlib.ExitStack() as stack:
        for member in members:
            receivers.append(physical.Receiver(member, config.get("restore_port", RESTORE_PORT), number, system))
            stack.callback(receivers[-1].close)
        physical.send(copy, receivers)
        yield exchange


def empty_server(config: Json, copy: Copy, major: int) -> Endpoint:
    """A second throw-away server, which takes the platform's place in a drill."""
    name, programs = "postgresql-target", programs_of(major)
    write(copy.home / "password", copy.scratch.password)
    os.chown(copy.home / "password", UID, UID)
    script = (
        f"{programs}/initdb --no-sync --username=postgres --pwfile=/set/password --encoding=UTF8 /set/target && "
        f"exec {programs}/postgres -D /set/target --config_file=/set/postgresql.conf --full_page_writes=off"
    )
    image = copy.image if major == copy.major else config["image"]
    address = copy.scratch.start(name, image, "-c", script, options=server_options(copy.home), entrypoint="sh")
    target = Endpoint(f"{address}:{config['port']}", "postgres", copy.scratch.password)

    def answers() -> bool:
        copy.scratch.demand_running(name)
        with contextlib.suppress(Failure), target.connect():
            return True
        return False

    wait("a second throw-away PostgreSQL answers", answers, 600)
    return target


def dry_run(_scratch: Scratch, config: Json, ca_file: str, _home: pathlib.Path, revived: Revived) -> list[str]:
    copy: Copy = revived.detail
    databases, notes = databases_in(copy), []
    try:
        with primary(config, ca_file, "postgres") as server:
            live, major = Endpoint.of(server.address, config, ca_file), server.major()
    except Failure:
        live, major = copy.endpoint, copy.major
        notes.append("the platform has no primary, so the restored data were not compared with its settings")
    target = empty_server(config, copy, major)
    for name, needed in databases.items():
        if name in revived.damaged:
            continue
        demand_space(copy.home, with_log(needed), f"A copy of the database {name}")
        logical.stage(copy, config["image"], target, name)
        with target.connect() as server:
            logical.drop_databases(server, LEFTOVERS)
    # The backup user may not read the platform's passwords.
    physical.adopt_users(copy, copy.endpoint)
    physical.shut_down(copy, live)
    members = members_of(config, ca_file)
    demand_room(members, sum(map(len, physical.blocks(copy))))
    for problem in port_problems(config, members):
        notes.append(f"a restore would use pg_dump, which is slower, because {problem}")
    return notes


def after_backup(config: Json, ca_file: str, manifest: Json) -> None:
    """Remove what restores had replaced before this backup. A member that is down, or a database that somebody is reading, is left for the next one."""
    for member in members_of(config, ca_file):
        with contextlib.suppress(Failure):
            physical.remove_replaced(member, manifest["time"])
    for number in manifest["replaced"]:
        with contextlib.suppress(Failure), primary(config, ca_file, "postgres") as server:
            server.rows("SET synchronous_commit = local")
            for name in server.column("SELECT datname FROM pg_database WHERE oid = %s AND datname ~ '-replaced$'", number):
                server.rows(f"DROP DATABASE {quoted(name)}")
