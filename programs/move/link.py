# SPDX-License-Identifier: GPL-3.0-or-later
"""The SSH connection from the old server to the new one. It carries the commands, the data, and later the requests."""

from __future__ import annotations

import functools
import json
import typing as t

from ...plugins.module_utils._base import web
from ...plugins.module_utils._base.parallel import together
from ...plugins.module_utils._base.times import wait_until
from ...plugins.module_utils._host.moves import STATE
from . import copying
from .records import Leaving
from .system import MoveError, run
from .traffic import Traffic

USER = "platform-move"
KEY, KNOWN_HOSTS = STATE / "key", STATE / "known_hosts"
FORWARDER = "platform-move-forward.service"
OPTIONS = (
    "BatchMode=yes",
    "ConnectTimeout=10",
    "HostKeyAlias=new",
    "IdentitiesOnly=yes",
    f"IdentityFile={KEY}",
    "LogLevel=ERROR",
    "ServerAliveInterval=10",
    "StrictHostKeyChecking=yes",
    f"User={USER}",
    f"UserKnownHostsFile={KNOWN_HOSTS}",
    "Ciphers=^aes128-gcm@openssh.com",
)
# sshd allows ten sessions on a connection.
AT_ONCE = 4


def public_key() -> str:
    if not KEY.with_suffix(".pub").exists():
        KEY.unlink(missing_ok=True)
        run("ssh-keygen", "-q", "-t", "ed25519", "-N", "", "-C", USER, "-f", str(KEY))
    return KEY.with_suffix(".pub").read_text(encoding="ascii").strip()


class Link:
    def __init__(self, record: Leaving) -> None:
        self.record, self.sockets = record, Traffic(record.platform.root).sockets
        self.address = record.address or record.host
        self.alone = ["ssh", "-F", "none", "-p", str(record.port), *(f"-o{option}" for option in OPTIONS)]
        self.shared = [*self.alone, "-oControlMaster=auto", "-oControlPersist=20", f"-oControlPath={STATE}/%C"]

    def ask(self, verb: str, timeout: float | None = None, **request: t.Any) -> t.Any:
        """Calls a function of arriving.py."""
        given = json.dumps(request).encode()
        try:
            return json.loads(run(*self.shared, self.address, verb, given=given, timeout=timeout))
        except MoveError as error:
            raise MoveError(f"{self.address}: {error}") from None

    def copy(self, paths: t.Iterable[str], *options: str, **how: t.Any) -> None:
        """Returns when the new server has them on its disk."""
        record, work = self.record, {}
        for path in paths:
            given = (path, f"{self.address}:{path}", record.copied.get(path, 0))
            work[path] = functools.partial(copying.copy, *given, *options, shell=self.shared, **how)
        began = together(work, AT_ONCE)
        self.ask("flush", paths=list(work))
        record.save(copied={**record.copied, **began})

    def forwarder(self) -> list[str]:
        """The command of the tunnel. Only the edge's user can enter the directory of the sockets."""
        ends = [f"{self.sockets}/moved.sock:{self.sockets}/haproxy.sock"]
        ends += [f"{self.sockets}/moved-{port}.sock:127.0.0.1:{port}" for port in self.record.platform.tcp_ports]
        options = ["-oExitOnForwardFailure=yes", "-oStreamLocalBindUnlink=yes", "-oStreamLocalBindMask=0111"]
        return [*self.alone, "-N", *options, *(f"-L{end}" for end in ends), self.address]

    def reaches_edge(self) -> bool:
        return web.answers(f"{self.sockets}/moved.sock", 80, "/edge-live")

    def open_tunnel(self) -> None:
        run("systemctl", "enable", FORWARDER)
        run("systemctl", "restart", FORWARDER)
        if not wait_until(self.reaches_edge, 30):
            raise MoveError(f"The tunnel to the new server's edge does not work. See `journalctl -u {FORWARDER}`.")
