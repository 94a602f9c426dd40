# SPDX-License-Identifier: GPL-3.0-or-later
"""on_demand.py HOST:PORT COMMAND... runs the exporter from a request until it has been idle for a while.

The exporter gets the open port as it would from systemd, which the container does not have.
"""

import os
import select
import signal
import socket
import sys

IDLE_SECONDS = 5
# The first file descriptor of sd_listen_fds(3).
PASSED = 3


def start(listener: socket.socket, command: list[str]) -> int:
    if pid := os.fork():
        return pid
    os.set_inheritable(os.dup2(listener.fileno(), PASSED), True)
    os.execvpe(command[0], command, {**os.environ, "LISTEN_FDS": "1", "LISTEN_PID": str(os.getpid())})


def counters(pid: int) -> bytes:
    """They grow with each read and write of the process."""
    with open(f"/proc/{pid}/io", "rb") as stream:
        return stream.read()


def stop_when_idle(pid: int) -> None:
    ended, before = os.pidfd_open(pid), b""
    while (now := counters(pid)) != before:
        before = now
        if select.select([ended], [], [], IDLE_SECONDS)[0]:
            sys.exit("The exporter has ended by itself.")
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    os.close(ended)


if __name__ == "__main__":
    host, _colon, port = sys.argv[1].rpartition(":")
    with socket.create_server((host, int(port))) as server:
        while True:
            select.select([server], [], [])
            stop_when_idle(start(server, sys.argv[2:]))
