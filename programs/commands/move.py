# SPDX-License-Identifier: GPL-3.0-or-later
"""platform-move: one server's part in a move of the platform. playbooks/move.yml runs it.

platform-move VERB < request.json
"""

from __future__ import annotations

import json
import os
import sys
import typing as t

from ...plugins.module_utils._base.docker import EngineError
from ...plugins.module_utils._base.tree import TreeError
from ...plugins.module_utils._haproxy.client import HaproxyError
from ..move import arriving, leaving
from ..move.system import MoveError

Verbs = t.Sequence[t.Callable[..., t.Any]]
OLD: Verbs = (leaving.describe, leaving.begin, leaving.perform, leaving.cancel, leaving.stop_forwarding)
NEW: Verbs = (arriving.receive, arriving.silence, arriving.prepare, arriving.close)
# What the old server may ask of the new one, beside rsync.
ANSWERED: Verbs = (
    arriving.contents,
    arriving.flush,
    arriving.start,
    arriving.stop,
    arriving.serve,
    arriving.resume_services,
)


def call(verbs: Verbs, name: str) -> None:
    by_name = {verb.__name__: verb for verb in verbs}
    if name not in by_name:
        raise MoveError(f"The verb is {name!r}. Accepted is one of {', '.join(by_name)}.")
    print(json.dumps(by_name[name](**json.load(sys.stdin))))


def main(words: list[str]) -> None:
    os.umask(0o022)
    match words:
        case ["work", "copy" | "switch" | "resume" as job]:
            leaving.work(job)
        case ["forward"]:
            leaving.forward()
        case ["answer", command] if command.startswith("rsync --server "):
            arriving.take_files(command)
        case ["answer", name]:
            call(ANSWERED, name)
        case [name]:
            call([*OLD, *NEW], name)
        case _:
            raise MoveError(__doc__)


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except (MoveError, EngineError, HaproxyError, TreeError, OSError) as error:
        sys.exit(str(error))
