# SPDX-License-Identifier: GPL-3.0-or-later
"""Measures the maintenance page of a restore of MongoDB and Neo4j on one host, beside the last release.

    python tests/benchmarks/bench_restore.py [--megabytes N] [--nodes N]

With E2E_KEEP=1 both hosts stay for the next run.
"""

from __future__ import annotations

import argparse
import concurrent.futures
import contextlib
import os
import sys
import time
import typing as t
from unittest import mock

from plays import write_files

from harness import app_images, lab_hosts, prod_copy, released, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

RELEASED = released.LAST
SERVICES = ("mongodb", "neo4j")
# Requests a second.
RATE = 4


class Shop(Installed):
    def __init__(self, project: user_project.Project, host: str) -> None:
        super().__init__(project, {"prod": "wheel"})
        self.site, self.container = Site(project, [host], project.addresses[0]), f"{support.LAB}-{host}"
        write_files(self.directory, {"Dockerfile": f"FROM {app_images.build('items:1')}\nEXPOSE 8000\n"})
        write_files(self.machine.home, {"answers.yml": {"init_sources": user_project.sources(*SERVICES)}})

    def set_up(self, megabytes: int, nodes: int) -> None:
        if self.project.inventory().exists():
            return
        self.machine.commit(self.directory)
        where = (f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}")
        self.corrente("init", *where, f"--services={','.join(SERVICES)}", f"--answers={self.machine.home}/answers.yml")
        self.site.write(lab=prod_copy.CONTAINER_LIMITS)
        self.machine.commit(self.directory)
        self.corrente("deploy")
        self.site.python("web", f"import items; items.fill({megabytes}, {nodes})")
        self.corrente("backups", "--now")
        # A scheduled backup would share the processors with one of the two restores.
        self.site.on_host("systemctl stop 'platform-backup*.timer'")

    def restore(self) -> tuple[float, float]:
        """Returns the seconds of the maintenance page, and of the command."""
        # Its proxies need some checks after the host was frozen.
        support.wait_for("a write", lambda: self.site.visit("/", method="POST")[0] == 200, 120, 1)
        self.corrente("backups", "--now")
        backed_up = self.site.visit("/")
        assert self.site.visit("/", method="POST")[0] == backed_up[0] == 200
        with visitors.traffic(lambda _number: self.site.visit("/"), RATE) as traffic:
            began = time.monotonic()
            self.corrente("restore", *SERVICES, "--to=newest", "--yes")
            seconds = time.monotonic() - began
        assert self.site.visit("/") == backed_up
        print(f"{self.container}: {len(traffic.failures)} requests failed in {seconds:.0f} s", file=sys.stderr)
        return len(traffic.failures) / RATE, seconds


@contextlib.contextmanager
def shop_of(host: str, number: int, commit: str = "") -> t.Iterator[Shop]:
    with user_project.project(host, 1, way="", names={host: number}, resumable=True) as project:
        with mock.patch.dict(os.environ, E2E_COMMIT=commit):
            shop = Shop(project, host)
        yield shop


def beside(shop: Shop, other: Shop) -> tuple[float, float]:
    """Restores while the other host is frozen."""
    lab_hosts.docker("pause", other.container)
    try:
        return shop.restore()
    finally:
        lab_hosts.docker("unpause", other.container)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--megabytes", type=int, default=500)
    parser.add_argument("--nodes", type=int, default=300_000)
    given = parser.parse_args()
    with shop_of("restore1", 93) as current, shop_of("restore2", 94, RELEASED) as old:
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(lambda shop: shop.set_up(given.megabytes, given.nodes), (current, old)))
        print(f"| one run | now | {RELEASED} | ratio |\n|---|--:|--:|--:|", flush=True)
        rows = zip(("maintenance page, s", "whole command, s"), beside(current, old), beside(old, current), strict=True)
        for title, now, then in rows:
            print(f"| {title} | {now:.0f} | {then:.0f} | {now / then:.2f} |")


if __name__ == "__main__":
    main()
