# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs before the container engine starts, and keeps it from starting the containers that are fenced.

The engine leaves out a container with `restart: unless-stopped` that `docker stop` has stopped. This sets the same mark
in the container's stored state. `docker start` and Compose remove it, so nothing has to be undone.
"""

from __future__ import annotations

import argparse
import json
import logging
import pathlib

from ...plugins.module_utils._base import files
from ...plugins.module_utils._base.times import wait_until
from .engine import Engine
from .fence import Fence

log = logging.getLogger(__name__)
DAEMON_SETTINGS = "/etc/docker/daemon.json"
MARK = "HasBeenManuallyStopped"
# The network may need a moment after the boot. After this time the host starts with what it knows.
ASKING_SECONDS = 5


def keep_stopped(fence: Fence, data_root: str) -> None:
    for path in pathlib.Path(data_root, "containers").glob("*/config.v2.json"):
        try:
            container = files.read_json(path)
            if not container.get(MARK) and (cause := fence.cause(container["Config"].get("Labels") or {})):
                with files.replaced(path, mode=0o600) as stream:
                    stream.write(json.dumps({**container, MARK: True}).encode())
                log.warning("Not starting %s: it %s.", container["Name"].lstrip("/"), cause)
        except (OSError, ValueError, KeyError) as error:
            log.error("%s cannot be checked: %s", path, error)


def main(arguments: argparse.Namespace) -> None:
    fence = Fence(files.read_json(arguments.settings), Engine())
    has_majority = wait_until(fence.learn, ASKING_SECONDS, 0.5)
    if fence.copy:
        keep_stopped(fence, files.read_json(DAEMON_SETTINGS, {}).get("data-root", "/var/lib/docker"))
        fence.hold_singletons(has_majority)
