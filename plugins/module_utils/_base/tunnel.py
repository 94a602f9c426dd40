# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends the controller's TCP connections to the platform's addresses through OpenSSH (`ssh -W`).

Each client asks `target` where to connect, and gets a port of the loopback. The listeners end with their process, and
an idle SSH connection ends after LINGER seconds. It needs only the standard library.

While the first registry's host is off, it also redirects that registry's port to a standby, even without SSH.

Private to this collection.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import functools
import json
import os
import socket
import subprocess
import threading
import time
import typing as t
import urllib.parse

# Names the file with the routes.
VARIABLE = "PLATFORM_TUNNEL"
DIRECT = "PLATFORM_TUNNEL_DIRECT"
LINGER = 60
# Seconds for which a host that did not answer is not asked again. The hosts' firewall limits new SSH connections.
RETRY = 3


class Host(t.NamedTuple):
    """``ssh`` is the command that logs in, and ``control`` the socket of the connection that all processes share."""

    name: str
    ssh: t.Sequence[str]
    control: str

    def login_command(self) -> list[str]:
        """OpenSSH takes the first value of an option, so these override the inventory's."""
        options = ["BatchMode=yes", "ControlMaster=auto", f"ControlPersist={LINGER}", "ServerAliveInterval=5"]
        return [self.ssh[0], "-S", self.control, *(f"-o{option}" for option in options), *self.ssh[1:], "true"]

    def forward_command(self, address: str, port: int) -> list[str]:
        """It fails without the shared connection, rather than open one of its own for each client."""
        return [self.ssh[0], "-F", os.devnull, "-S", self.control, "-oProxyCommand=false", "-W", f"{address}:{port}", "shared"]

    def is_connected(self) -> bool:
        with socket.socket(socket.AF_UNIX) as asking:
            return asking.connect_ex(self.control) == 0


class Tunnel:
    """``routes`` has, for each address, the hosts that can reach it. The first one that answers is used.

    ``redirects`` has, for a `host:port`, the one that is asked in its place.
    """

    def __init__(self, routes: t.Mapping[str, t.Sequence[Host]], directory: str, redirects: t.Mapping[str, str]):
        self.routes, self.directory, self.redirects = routes, directory, redirects
        self.failures: dict[str, tuple[float, str]] = {}
        self.ports: dict[tuple[str, int], int] = {}
        self.lock = threading.Lock()

    def log_in(self, host: Host) -> str:
        """Opens the shared connection if there is none. Returns why that failed, or nothing."""
        if host.is_connected():
            return ""
        with open(f"{host.control}.lock", "a+b") as lock:
            fcntl.flock(lock, fcntl.LOCK_EX)
            if host.is_connected():
                return ""
            failed_at, cause = self.failures.get(host.name, (0.0, ""))
            if cause and time.monotonic() < failed_at + RETRY:
                return cause
            done = subprocess.run(host.login_command(), cwd=self.directory, stdin=subprocess.DEVNULL, capture_output=True, check=False)
            if done.returncode == 0:
                return ""
            cause = done.stderr.decode(errors="replace").strip().rpartition("\n")[2] or f"status {done.returncode}"
            self.failures[host.name] = time.monotonic(), cause
            return cause

    def host_for(self, address: str) -> Host:
        """Raises OSError if none answers."""
        causes = []
        # One that is connected comes first, so that a lost host delays only the first connection.
        for host in sorted(self.routes[address], key=lambda host: not host.is_connected()):
            cause = self.log_in(host)
            if not cause:
                return host
            causes.append(f"SSH to {host.name} failed: {cause}")
        raise OSError(errno.EHOSTUNREACH, "; ".join(causes) or f"the host of {address} is off")

    def carry(self, connection: socket.socket, address: str, port: int) -> None:
        """A port that is closed on the host shows as a connection that ends at once."""
        with connection:
            try:
                host = self.host_for(address)
            except OSError:
                return
            process = subprocess.Popen(host.forward_command(address, port), stdin=connection.fileno(), stdout=connection.fileno(), stderr=subprocess.DEVNULL)
        process.wait()

    def serve(self, listener: socket.socket, address: str, port: int) -> None:
        while True:
            with contextlib.suppress(ConnectionError):
                connection, _client = listener.accept()
                connection.setblocking(True)
                connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                threading.Thread(target=self.carry, args=(connection, address, port), daemon=True).start()

    def local_port(self, address: str, port: int) -> int:
        """A port of the loopback that leads there, for as long as this process lives."""
        with self.lock:
            if (address, port) not in self.ports:
                listener = socket.create_server(("127.0.0.1", 0))
                listener.settimeout(None)
                self.ports[address, port] = listener.getsockname()[1]
                threading.Thread(target=self.serve, args=(listener, address, port), daemon=True).start()
            return self.ports[address, port]


@functools.lru_cache(maxsize=None)  # noqa: UP033 -- Python 3.8
def tunnel_of(file: str, _process: int) -> Tunnel:
    """One for each process, since a fork does not inherit the threads."""
    with open(file, encoding="utf-8") as stream:
        stored = json.load(stream)
    hosts = {row["name"]: Host(**row) for row in stored["hosts"]}
    routes = {address: [hosts[name] for name in names] for address, names in stored["routes"].items()}
    return Tunnel(routes, stored["directory"], stored.get("redirects", {}))


def use(file: str) -> None:
    """Lets this process and its children reach the platform by the routes in ``file``, if there is one."""
    if file:
        os.environ[VARIABLE] = file


def target(host: str, port: int, checks: bool = True, file: str = "") -> tuple[str, int]:
    """Returns where to connect in order to reach a port, by the routes in ``file`` or those in use.

    If it ``checks``, it logs in first, and raises OSError with the cause. Otherwise the connection ends at once.
    """
    file = file or os.environ.get(VARIABLE, "")
    if not file:
        return host, port
    tunnel, address = tunnel_of(file, os.getpid()), host
    with contextlib.suppress(OSError):
        address = socket.gethostbyname(host)
    if standby := tunnel.redirects.get(f"{address}:{port}"):
        address, _colon, number = standby.partition(":")
        host, port = address, int(number)
    if address not in tunnel.routes or f"{address}:{port}" == os.environ.get(DIRECT):
        return host, port
    if checks:
        tunnel.host_for(address)
    return "127.0.0.1", tunnel.local_port(address, port)


def connect(host: str, port: int, timeout: float | None) -> socket.socket:
    """Opens a TCP connection, through SSH if the address is one of the platform's."""
    connection = socket.create_connection(target(host, port), timeout)
    connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    return connection


def reachable(authority: str, file: str = "", checks: bool = False, port: int = 443) -> str:
    """Returns the `host:port` that a client has to name. The private CA's certificates name the loopback too."""
    if not (file or os.environ.get(VARIABLE)):
        return authority
    given = urllib.parse.urlsplit(f"//{authority}")
    place = given.hostname or "", given.port or port
    found = target(*place, checks, file)
    return authority if found == place else f"{found[0]}:{found[1]}"


def reachable_url(url: str, file: str = "", checks: bool = False) -> str:
    """Does what `reachable` does, for a URL."""
    parts = urllib.parse.urlsplit(url)
    return parts._replace(netloc=reachable(parts.netloc, file, checks, 80 if parts.scheme == "http" else 443)).geturl()


def prefer_direct(address: str, port: int) -> None:
    """Lets this process reach a port without SSH if it can, so that it meets the host's firewall as visitors do."""
    with contextlib.suppress(OSError):
        socket.create_connection((address, port), 2).close()
        os.environ[DIRECT] = f"{address}:{port}"
