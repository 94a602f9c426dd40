# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-neo4j: what systemd runs beside a member of Neo4j.

serve      answer the connection on standard input
resume     resume a server that a killed `serve` has left paused
restore    put the graph that `serve` has received into place
"""

from __future__ import annotations

import argparse
import contextlib
import socket
import sys

from ..backup_base.settings import Problem
from ..neo4j.agent.member import FILE, Member
from ..neo4j.agent.replace import carry_out
from ..neo4j.agent.session import alone, serve


def main() -> None:
    parser = argparse.ArgumentParser(prog="platform-neo4j", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("command", choices=["serve", "resume", "restore"])
    parser.add_argument("--settings", default=FILE, metavar="FILE")
    given = parser.parse_args()
    member = Member.load(given.settings)
    if given.command == "restore":
        carry_out(member)
        return
    member.become()
    if given.command == "serve":
        serve(member, socket.socket(fileno=0))
    else:
        # A connection that holds the lock has resumed the server itself.
        with contextlib.suppress(BlockingIOError), alone(member, wait=False):
            pass


if __name__ == "__main__":
    try:
        main()
    except (Problem, OSError) as failure:
        sys.exit(str(failure))
