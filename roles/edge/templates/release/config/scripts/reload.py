"""Makes HAProxy and nginx read their files again, without a failed request. Fails if one of them goes on with its old files.

Runs on the host, in the directory of the release. It may be killed at any point and run again.
"""

from __future__ import annotations

import contextlib
import fcntl
import os
import pathlib
import re
import signal
import socket
import subprocess
import sys
import time
import typing as t

BASE = pathlib.Path("../..").resolve()
ADMIN = BASE / "run/haproxy/admin.sock"
# HAProxy reads it when it starts. Without it each server is taken for up until its first check, and drains are lost.
STATE = BASE / "run/haproxy/servers.state"
# While it exists, each answer of nginx closes its connection.
CLOSING = BASE / "run/api/closing"
LOADED = BASE / "loaded"
LEAVING = LOADED / "config/haproxy/leaving.cfg"
CLOSING_SECONDS = 3
TIMEOUT_SECONDS = 120
# Columns of `show servers state`.
BACKEND, SERVER, ADDRESS, PORT = 1, 3, 4, 18


def ask(command: str) -> str:
    with socket.socket(socket.AF_UNIX, socket.SOCK_STREAM) as stream:
        stream.settimeout(5)
        stream.connect(str(ADMIN))
        stream.sendall(command.encode() + b"\n")
        return b"".join(iter(lambda: stream.recv(65536), b"")).decode()


def write(path: pathlib.Path, text: str) -> None:
    temporary = path.with_suffix(".new")
    with open(temporary, "w", encoding="utf-8") as stream:
        stream.write(text)
        stream.flush()
        os.fsync(stream.fileno())
    temporary.chmod(0o644)
    temporary.rename(path)


def master_of(container: str) -> int:
    """0 if it does not run. Its next start reads the files anyway."""
    return int(subprocess.run(["docker", "inspect", "--format", "{{.State.Pid}}", container], check=True, stdout=subprocess.PIPE).stdout)


def wait_for(server: str, done: t.Callable[[], bool]) -> None:
    end = time.monotonic() + TIMEOUT_SECONDS
    while not done():
        if time.monotonic() > end:
            sys.exit(f"{server} has not loaded its new configuration within {TIMEOUT_SECONDS} s, and runs with the old one. Its container's log says why.")
        time.sleep(0.05)


def backends_in(path: pathlib.Path) -> dict[str, str]:
    """The sections of HAProxy's backends, by name."""
    return {match[1]: match[0] for match in re.finditer(r"(?m)^backend (\S+)\n(?: .*\n)*", path.read_text(encoding="utf-8"))}


def leaving_backends(wanted: t.Container[str]) -> str:
    """The backends that HAProxy has now and is to lose. nginx sends requests to them until its own reload."""
    running = ask("show backend").split()
    known: dict[str, str] = {}
    for path in sorted(LOADED.glob("*/haproxy/*.cfg")):
        known.update(backends_in(path))
    return "".join(section for name, section in known.items() if name in running and name not in wanted)


def with_new_addresses(state: str, backends: dict[str, str]) -> str:
    """HAProxy would prefer a server's port in the state to that in its configuration."""
    lines = []
    for line in state.splitlines():
        row = line.split()
        server = len(row) > PORT and re.search(rf"(?m)^ +server {re.escape(row[SERVER])} (\S+):(\d+) ", backends.get(row[BACKEND], ""))
        if server:
            row[ADDRESS], row[PORT] = server.groups()
        lines.append(" ".join(row) + "\n")
    return "".join(lines)


def haproxy_worker() -> str:
    """The process that answers; empty while none does."""
    try:
        return next(line for line in ask("show info").splitlines() if line.startswith("Pid:"))
    except (OSError, StopIteration):
        return ""


def reload_haproxy(master: int, keep_leaving: bool) -> None:
    before = haproxy_worker()
    wanted = backends_in(LEAVING.with_name("haproxy.cfg"))
    leaving = leaving_backends(wanted) if before and keep_leaving else ""
    if leaving:
        write(LEAVING, leaving)
    else:
        LEAVING.unlink(missing_ok=True)
    # While a server is drained the file is there already, and is the drain's (module haproxy_server).
    drained = STATE.exists()
    if before:
        write(STATE, with_new_addresses(ask("show servers state"), wanted))
    try:
        # Not by `docker kill`, after which the container is not started when the host boots.
        os.kill(master, signal.SIGUSR2)
        wait_for("HAProxy", lambda: haproxy_worker() not in ("", before))
    finally:
        if not drained:
            STATE.unlink(missing_ok=True)


def nginx_workers(master: int) -> set[str]:
    """The workers that accept connections. One that is shutting down says so in its title."""
    found = set()
    for process in pathlib.Path("/proc").glob("[0-9]*"):
        with contextlib.suppress(OSError):
            is_worker = (process / "cmdline").read_bytes().rstrip(b"\0 ") == b"nginx: worker process"
            if is_worker and f"\nPPid:\t{master}\n" in (process / "status").read_text():
                found.add(process.name)
    return found


def reload_nginx(master: int) -> None:
    before = nginx_workers(master)

    def replaced() -> bool:
        now = nginx_workers(master)
        return bool(now) and now.isdisjoint(before)

    os.kill(master, signal.SIGHUP)
    wait_for("nginx", replaced)


def main(haproxy_container: str = "edge-haproxy-1", nginx_container: str = "edge-nginx-1") -> None:
    fcntl.flock(os.open(BASE / "run", os.O_RDONLY), fcntl.LOCK_EX)
    haproxy, nginx = master_of(haproxy_container), master_of(nginx_container)
    CLOSING.touch()
    try:
        time.sleep(CLOSING_SECONDS)
        # HAProxy first: it has to know a backend before nginx names it.
        if haproxy:
            reload_haproxy(haproxy, keep_leaving=True)
        if nginx:
            reload_nginx(nginx)
    finally:
        CLOSING.unlink(missing_ok=True)
    if haproxy and LEAVING.exists():
        # For the requests that nginx's old workers are still reading.
        time.sleep(CLOSING_SECONDS)
        reload_haproxy(haproxy, keep_leaving=False)


if __name__ == "__main__":
    main(*sys.argv[1:])
