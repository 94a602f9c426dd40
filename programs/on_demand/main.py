# SPDX-License-Identifier: GPL-3.0-or-later
"""on_demand.py HOST:PORT COMMAND... runs the exporter from a request until it has been idle for a while.

The exporter gets the open port as it would from systemd, which the container does not have.
"""

import os
import select
import signal
import socket
import sys

# It also limits how long one query may take.
IDLE_SECONDS = 10
# The first file descriptor of sd_listen_fds(3).
PASSED = 3


def start(listener: socket.socket, command: list[str]) -> int:
    if pid := os.fork():
        return pid
    os.set_inheritable(os.dup2(listener.fileno(), PASSED), True)
    os.execvpe(command[0], command, {**os.environ, "LISTEN_FDS": "1", "LISTEN_PID": str(os.getpid())})


def counters(pid: int) -> list[bytes]:
    """The process's reads and writes, and its time in user mode, which is all that grows during a slow start."""
    with open(f"/proc/{pid}/io", "rb") as traffic, open(f"/proc/{pid}/stat", "rb") as state:
        return [traffic.read(), state.read().rpartition(b")")[2].split()[11]]


def stop_when_idle(pid: int) -> None:
    ended, before, idle = os.pidfd_open(pid), counters(pid), 0
    while idle < IDLE_SECONDS:
        if select.select([ended], [], [], 1)[0]:
            sys.exit("The exporter has ended by itself.")
        now = counters(pid)
        before, idle = now, idle + 1 if now == before else 0
    os.kill(pid, signal.SIGKILL)
    os.waitpid(pid, 0)
    os.close(ended)


if __name__ == "__main__":
    host, _colon, port = sys.argv[1].rpartition(":")
    with socket.create_server((host, int(port))) as server:
        while True:
            select.select([server], [], [])
            stop_when_idle(start(server, sys.argv[2:]))
