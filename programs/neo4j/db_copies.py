# SPDX-License-Identifier: GPL-3.0-or-later
"""Copies and replaces the files of the live graph for `corrente db`, with the code that backups and restores use."""

from __future__ import annotations

import contextlib
import os
import pathlib
import shutil
import typing as t

from ..backup_base.settings import Problem
from ..ops_base import db_client
from ..ops_base.session import Refusal
from .agent import replace, snapshot
from .agent.member import Member
from .agent.session import alone, demand_no_order

# Below the data directory, so that a rename moves a graph. Neo4j ignores them.
DUMP, IMPORT = ".dump", ".import"
COPY, INCOMING = f"{DUMP}/copy", f"{IMPORT}/{replace.INCOMING}"
PAUSE_SECONDS = 5


def as_owner(tier: db_client.Member, work: t.Callable[..., None], *arguments: str) -> None:
    """Calls ``work`` in a process of the server's user. Root must follow no path that the server can change.

    Raises Refusal.
    """
    member = Member(".", int(tier.user.partition(":")[0]), "community", "", [], PAUSE_SECONDS, "")
    reader, writer = os.pipe()
    if not (child := os.fork()):
        status = 1
        try:
            os.chdir(tier.root)
            member.become()
            work(member, *arguments)
            status = 0
        except (Problem, OSError) as error:
            os.write(writer, str(error).encode())
        finally:
            os._exit(status)
    os.close(writer)
    with open(reader, "rb") as stream:
        try:
            said = stream.read().decode(errors="replace")
        finally:
            _child, status = os.waitpid(child, 0)
    if status:
        raise Refusal(f"The files of the graph could not be copied or moved. {said}")


def remove(member: Member, folder: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(member.data / folder)


def make(member: Member, folder: str) -> None:
    pathlib.Path(member.data, folder).mkdir(0o700, parents=True)


def sync(member: Member, folder: str) -> None:
    replace.sync(member.data / folder)


def copy_graph(member: Member) -> None:
    """Makes COPY the graph as it was at one instant."""
    remove(member, DUMP)
    make(member, DUMP)
    with alone(member):
        demand_no_order(member)
        if not (pid := member.process()):
            raise Problem("GONE", "Neo4j does not run.")
        snapshot.take(member.data, member.data / COPY, pid, member.max_pause)


def swap_graph(member: Member) -> None:
    """Puts INCOMING in place of the graph. The server has stopped."""
    work = member.data / IMPORT
    with alone(member):
        demand_no_order(member)
        if member.process():
            raise Problem("FAILED", "A server still uses the data.")
        replace.demand_whole(work, member.edition)
        replace.swap(member.data, work)
    if (work / replace.FAILED).exists():
        raise Problem("FAILED", f"The graph from before is in place again. {(work / replace.FAILED).read_text()}")
