# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs an exporter of the distribution on loopback, as a child of the collector.

The collector starts it again after a failed reading, so it follows the member's password.
"""

from __future__ import annotations

import contextlib
import os
import socket
import ssl
import subprocess
import time
import typing as t

from ...plugins.module_utils._base import web
from . import metrics

USER = "prometheus"
START_SECONDS = 10


def free_port() -> int:
    with socket.create_server(("127.0.0.1", 0)) as listener:
        return int(listener.getsockname()[1])


class Exporter:
    """`files` has contents by option. They are passed in memory, as the exporter's user cannot read a release."""

    def __init__(
        self,
        name: str,
        options: t.Sequence[str],
        files: t.Mapping[str, str] | None = None,
        environment: t.Mapping[str, str] | None = None,
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self.name, self.files, self.tls, self.port = name, files or {}, tls, free_port()
        command = [f"prometheus-{name}-exporter", f"--web.listen-address=127.0.0.1:{self.port}", *options]
        variables = {"PATH": os.environ["PATH"], "GOMAXPROCS": "1", **(environment or {})}
        user: dict[str, t.Any] = {} if os.geteuid() else {"user": USER, "group": USER, "extra_groups": []}
        with contextlib.ExitStack() as opened:
            descriptors = []
            for option, text in self.files.items():
                descriptor = os.memfd_create(option)
                opened.callback(os.close, descriptor)
                os.write(descriptor, text.encode())
                descriptors.append(descriptor)
                command.append(f"{option}=/proc/self/fd/{descriptor}")
            self.process = subprocess.Popen(command, env=variables, pass_fds=descriptors, **user)

    def text(self) -> str:
        deadline = time.monotonic() + START_SECONDS
        while self.process.poll() is None and time.monotonic() < deadline:
            with contextlib.suppress(ConnectionRefusedError):
                return web.fetch("127.0.0.1", self.port, "/metrics", self.tls)
            time.sleep(0.1)
        raise OSError(f"prometheus-{self.name}-exporter does not listen")

    def samples(self) -> list[metrics.Sample]:
        found = list(metrics.parse(self.text(), f"{self.name}_(?!exporter_).*"))
        if metrics.Sample(f"{self.name}_up", 1) not in found:
            raise OSError(f"prometheus-{self.name}-exporter cannot read its server")
        return found

    def close(self) -> None:
        self.process.kill()
        self.process.wait()
