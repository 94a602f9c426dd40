# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-volumes: the backup agent for the volumes of this host.

accept APPLICATION/VOLUME    let a new volume take the place of the former one in the backups
serve                        answer the connection on standard input (for systemd)
finish                       complete a restore that was interrupted (for systemd)
resume                       resume the containers that a killed backup has left paused (for systemd)
"""

from __future__ import annotations

import argparse
import pathlib
import socket
import sys

from ..backup_base.settings import Problem
from ..volumes.agent import exchange, freezer, session, writers
from ..volumes.agent.host import FILE, Host


def accept(host: Host, name: str) -> None:
    names = [str(volume) for volume in host.volumes()]
    if name not in names:
        raise Problem("NOT_THERE", f"This host has no volume {name!r}. It has {', '.join(names) or 'none'}.")
    host.volume(name).mark_known()
    print(f"The next backup takes {name} as it is now.")


def main() -> None:
    parser = argparse.ArgumentParser("platform-volumes", None, __doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("command", choices=["accept", "serve", "finish", "resume"])
    parser.add_argument("volume", nargs="?", default="", metavar="APPLICATION/VOLUME")
    parser.add_argument("--settings", default=FILE, metavar="FILE")
    given = parser.parse_args()
    try:
        host = Host.load(given.settings)
        if given.command == "accept":
            accept(host, given.volume)
        elif given.command == "finish":
            exchange.finish(host)
        elif given.command == "resume":
            freezer.resume(pathlib.Path(host.state, writers.STATE))
            freezer.resume(pathlib.Path(host.state))
        else:
            session.serve(host, socket.socket(fileno=0))
    except (Problem, OSError) as failure:
        sys.exit(str(failure))


if __name__ == "__main__":
    main()
