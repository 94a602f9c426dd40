# SPDX-License-Identifier: GPL-3.0-or-later
"""Ends the containers when the machine goes down, after the engine has ended.

With live-restore the engine leaves them running, and the system would kill them at its very end, when the network is gone. Each gets its stop signal and the
time that it has for a stop. To the engine they did not end by its own hand, so it starts them again after the boot.
"""

import json
import os
import pathlib
import signal
import subprocess
import sys
import time
import typing as t


def running(root: str) -> t.Iterator[tuple[int, str, int]]:
    """Process id, stop signal and seconds of each container that runs."""
    for path in pathlib.Path(root, "containers").glob("*/config.v2.json"):
        container = json.loads(path.read_text())
        pid = container["State"]["Pid"]
        try:
            # After a crash the number may be another process's.
            if not pid or container["ID"] not in pathlib.Path(f"/proc/{pid}/cgroup").read_text():
                continue
        except OSError:
            continue
        config = container["Config"]
        yield pid, config.get("StopSignal") or "SIGTERM", config.get("StopTimeout") or 10


def number(name: str) -> int:
    return int(name) if name.isdigit() else signal.Signals[name if name.startswith("SIG") else f"SIG{name}"]


def halt(root: str, longest: int) -> None:
    begin = time.monotonic()
    left = {}
    for pid, name, seconds in running(root):
        os.kill(pid, number(name))
        left[pid] = begin + min(seconds, longest)
    while left:
        time.sleep(0.1)
        left = {pid: end for pid, end in left.items() if os.path.exists(f"/proc/{pid}") and time.monotonic() < end}


if __name__ == "__main__":
    state = subprocess.run(["systemctl", "is-system-running"], stdout=subprocess.PIPE, text=True, check=False).stdout.strip()
    # A restart or an upgrade of the engine costs no container its life.
    if state == "stopping":
        halt(sys.argv[1], int(sys.argv[2]))
