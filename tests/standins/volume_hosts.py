# SPDX-License-Identifier: GPL-3.0-or-later
"""Hosts with volumes on loopback: the real agent and rsync, started for each connection as systemd does it."""

from __future__ import annotations

import contextlib
import hashlib
import json
import os
import pathlib
import socketserver
import subprocess
import sys
import threading
import typing as t

from authority import Authority
from program_names import COLLECTIONS, module_in

PASSWORD = "may restore"
CLIENT = ("backup.example.test", "127.0.0.1")
# An engine with one container, which mounts every volume. The end-to-end test has the real one.
DOCKER = """#!/bin/sh
case "$1 $2" in
  "ps --all") echo app ;;
  ps*) [ -e "$HOME/stopped" ] || echo app ;;
  inspect*) cat "$HOME/pid" ;;
  stop*) touch "$HOME/stopped" ;;
  start*) rm -f "$HOME/stopped" ;;
  exec*) seconds=$5 script=$9; shift 13; exec timeout "$seconds" setsid sh -c "$script" sh "$@" ;;
esac
"""


class VolumeHost:
    """It runs the application `shop`."""

    def __init__(self, home: pathlib.Path, authority: Authority) -> None:
        self.home, self.authority, self.data = home, authority, home / "root/shop/data"
        self.settings, self.address = home / "settings.json", ""
        self.environment = {
            "PATH": f"{home}:{os.environ['PATH']}",
            "HOME": str(home),
            "PYTHONPATH": str(COLLECTIONS),
        }
        self.pauses: dict[str, float] = {}
        self.data.mkdir(parents=True)
        (self.data.parent / "current").mkdir()
        (home / "docker").write_text(DOCKER)
        (home / "docker").chmod(0o755)
        authority.issue(home / "tls.pem")
        self.configure()

    def configure(self, **volumes: t.Mapping[str, object]) -> None:
        settings = {
            "root": str(self.home / "root"),
            "state": str(self.home),
            "ca_file": str(self.authority.file),
            "certificate": str(self.home / "tls.pem"),
            "client_name": CLIENT[0],
            "clients": CLIENT[1:],
            "password_digest": hashlib.sha256(PASSWORD.encode()).hexdigest(),
            "apps": {"shop": volumes},
            # Version 0.3.0 refuses this key.
            **({"pauses": self.pauses} if self.pauses else {}),
        }
        self.settings.write_text(json.dumps(settings))

    def write(self, path: str, text: str) -> pathlib.Path:
        file = self.data / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)
        return file

    def run(self, *words: str, stdin: int | None = None) -> int:
        module = module_in(self.environment["PYTHONPATH"], "commands.volumes")
        command = [sys.executable, "-m", module, *words, f"--settings={self.settings}"]
        return subprocess.call(command, stdin=stdin, env=self.environment)

    @contextlib.contextmanager
    def serving(self) -> t.Iterator[VolumeHost]:
        run = self.run

        class Handler(socketserver.BaseRequestHandler):
            def handle(self) -> None:
                run("serve", stdin=self.request.fileno())

        with socketserver.ThreadingTCPServer(("127.0.0.1", 0), Handler) as server:
            self.address = f"127.0.0.1:{server.server_address[1]}"
            threading.Thread(target=server.serve_forever, args=(0.05,)).start()
            try:
                yield self
            finally:
                server.shutdown()
