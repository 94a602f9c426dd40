# SPDX-License-Identifier: GPL-3.0-or-later
"""The log store, VictoriaLogs and Zipkin on loopback, started from the roles' own files.

tools/check-servers puts the programs of the images into PATH, and names Zipkin's directory in ZIPKIN_HOME.
"""

from __future__ import annotations

import contextlib
import io
import os
import pathlib
import re
import subprocess
import sys
import typing as t
from unittest import mock

from monitoring_hosts import Site, until
from ports import free_ports
from program_names import COLLECTIONS, PACKAGE

from ansible_collections.novacorrente.platform.plugins.module_utils._base import web
from ansible_collections.novacorrente.platform.plugins.module_utils._base.files import Json
from ansible_collections.novacorrente.platform.programs.commands.watch import main
from ansible_collections.novacorrente.platform.programs.watch import container_logs, log_search
from ansible_collections.novacorrente.platform.programs.watch.engine import Engine
from ansible_collections.novacorrente.platform.programs.watch.log_server import Server

IMAGES = {name: f"registry.test/{name}@sha256:{'1' * 64}" for name in ("logsearch", "tracestore", "tracereceiver")}
WATCH = ["/usr/bin/env", f"PYTHONPATH={COLLECTIONS}", sys.executable, "-m", f"{PACKAGE}.commands.watch"]
LIMITS = {"logstore_retention_days": 14, "logstore_max_mib": 16}


class Stores(Site):
    """One Prometheus host. Its shipper does not read this machine's journal."""

    def __init__(self, home: pathlib.Path, **variables: t.Any) -> None:
        given = {"platform_observability": True, "platform_images": IMAGES, **LIMITS, **variables}
        given.setdefault("platform_apps", {"api": {"image": "registry.test/api:1", "hosts": "api"}})
        super().__init__(home, {"prometheus": ["ops1"], "api": ["ops1"]}, **given)
        self.folder, self.settings = self.path("ops1", "var/log/platform"), self.path("ops1", "etc/platform-watch")
        self.socket = f"{home}/in"
        self.ports.update(zip((4318, 9411, 9428), free_ports(3), strict=True))
        self.moved = {rf"(?<=[:= ]){port}\b": str(self.ports[port]) for port in (4318, 9411, 9428)}
        self.server = Server(self.ports[9428])
        for path in ("var/lib/platform-shipper", "var/log/platform/logs", "var/log/platform/audit"):
            self.path("ops1", path).mkdir(parents=True)
        self.install("ops1", "logstore", "store", replace={"/usr/local/bin/platform-watch": " ".join(WATCH)})
        self.install("ops1", "logsearch", "files", replace=self.moved)

    def store(self) -> subprocess.Popen[bytes]:
        return self.start("ops1", "platform-logstore")

    def shipper(self, tier: str = "shipper") -> subprocess.Popen[bytes]:
        local = {'module.load="imjournal".*': "", 'Socket="[^"]*"': f'Socket="{self.socket}"'}
        self.install("ops1", "logstore", "shipper", tier=tier, replace=local)
        return self.start("ops1", "platform-shipper")

    def victorialogs(self) -> subprocess.Popen[bytes]:
        unit = self.path("ops1", "etc/systemd/system/platform-logsearch.service").read_text()
        with mock.patch.dict(os.environ, re.findall(r"Environment=(\w+)=(.*)", unit)):
            process = self.start("ops1", "platform-logsearch")
        until(self.server.started)
        return process

    def indexer(self) -> subprocess.Popen[bytes]:
        return self.run("indexer", [*WATCH, "log-index", "--settings", f"{self.settings}/log-index.json"])

    def zipkin(self) -> subprocess.Popen[bytes]:
        local = {**self.moved, "/opt/platform-tracestore/current": os.environ["ZIPKIN_HOME"]}
        self.install("ops1", "tracestore", "files", replace=local)
        self.start("ops1", "platform-tracereceiver")
        process = self.start("ops1", "platform-tracestore")
        until(lambda: web.fetch("127.0.0.1", self.ports[9411], "/health"), 300)
        return process

    def send(self, *entries: Json) -> None:
        follower = container_logs.Follower({"socket": self.socket, "directory": self.home}, Engine("/nonexistent"))
        for entry in entries:
            follower.send(entry)

    def found(self, text: str, kind: str = "logs") -> list[Json]:
        """In the files."""
        return list(log_search.from_files(self.folder / kind, log_search.Search(0, text)))

    def indexed(self, query: str = "*") -> list[str]:
        return sorted(row["_msg"] for row in self.server.query(f"{query} | fields _msg"))

    def watch(self, *words: str) -> list[str]:
        with contextlib.redirect_stdout(io.StringIO()) as printed:
            main([*words, "--directory", str(self.folder), "--settings", str(self.settings)])
        return printed.getvalue().splitlines()
