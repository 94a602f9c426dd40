# SPDX-License-Identifier: GPL-3.0-or-later
"""The platforms that test files share. Each is converged once, and returns to its snapshot after a change."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import hashlib
import pathlib
import subprocess
import time
import typing as t

from harness import bare, demo, lab_hosts, support
from harness.snapshots import Snapshot

# What a converged platform is made of.
SOURCES = ("examples/pipeline", "images", "inventories/lab", "inventories/prod", "playbooks", "plugins", "programs")
SOURCES += ("tests/images",)
SOURCES += ("roles", "tests/e2e/apps/images/notes")
SOURCES += tuple(f"tests/e2e/harness/{name}*" for name in ("bare", "demo", "from_init", "prod_copy"))
EXAMPLE_PAGE = "/api/v1/tables"


@functools.cache
def sources() -> str:
    listed = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", *SOURCES]
    names = subprocess.run(listed, cwd=support.REPO, capture_output=True, check=True).stdout.decode().split("\0")
    digest = hashlib.sha256()
    for name in sorted(names):
        if (support.REPO / name).is_file() and not name.endswith(".md"):
            digest.update(name.encode() + (support.REPO / name).read_bytes())
    return digest.hexdigest()


def run_pipeline() -> None:
    """Bring the example's tables to gold, unless they are there."""
    if support.fetch("/api/v1/tables/weather?limit=1")[0] != 200:
        support.succeed("pipeline", playbook="playbooks/run_pipeline.yml")


def converge_demo() -> None:
    demo.converge(demo.for_tests())
    run_pipeline()


def converge_nine() -> None:
    subprocess.run(["make", "--no-print-directory", "converge"], cwd=support.REPO, check=True)
    run_pipeline()


def serves(page: str = EXAMPLE_PAGE) -> bool:
    """A host with only the registry, monitoring and backups has no containers."""
    healthy = all(support.all_healthy(host) or not support.containers(host) for host in support.hosts())
    return healthy and support.fetch(page)[0] == 200


@dataclasses.dataclass(frozen=True)
class Shared:
    """``converge`` makes what is missing, and starts hosts that are off."""

    inventory: pathlib.Path
    hosts: t.Collection[str]
    converge: t.Callable[[], None]
    page: str = EXAMPLE_PAGE

    @property
    def snapshot(self) -> Snapshot:
        return Snapshot(self.inventory, self.hosts)

    @property
    def changed(self) -> pathlib.Path:
        """A file, so that the next session knows what a killed test has left."""
        return self.snapshot.folder / "changed"

    def is_up(self) -> bool:
        return len(lab_hosts.ids(self.hosts, every=False)) == len(self.hosts) and not self.changed.exists()

    def select(self) -> None:
        """Make it the one platform that runs, without what tests have left on it."""
        lab_hosts.shut_down(lab_hosts.SHARED - {*self.hosts})
        if self.changed.exists() and self.snapshot.version():
            began = time.monotonic()
            self.snapshot.restore()
            print(f"Restored {self.inventory.name} from its snapshot in {time.monotonic() - began:.0f} s")
        elif self.changed.exists():
            lab_hosts.remove(self.hosts)
        self.changed.unlink(missing_ok=True)
        support.CURRENT.parent.mkdir(mode=0o700, exist_ok=True)
        support.CURRENT.unlink(missing_ok=True)
        support.CURRENT.symlink_to(self.inventory)

    def start(self) -> None:
        off = {*self.hosts} - lab_hosts.ids(self.hosts, every=False).keys()
        support.boot(*off)
        seconds = support.wait_for("a platform that serves", lambda: serves(self.page), 420, 1)
        print(f"{self.inventory.name} serves after {seconds:.0f} s")

    @contextlib.contextmanager
    def running(self, changes: bool) -> t.Iterator[None]:
        """All helpers work on this platform meanwhile. A user that ``changes`` it need not undo that."""
        self.select()
        with support.using(self.inventory):
            if self.snapshot.version() != sources():
                self.converge()
                self.snapshot.save(sources())
            self.start()
            with self.changing() if changes else contextlib.nullcontext():
                yield

    @contextlib.contextmanager
    def changing(self) -> t.Iterator[None]:
        """The mark is set again at the end, since a test may run `make demo`, which removes it."""
        self.changed.parent.mkdir(parents=True, exist_ok=True)
        self.changed.touch()
        try:
            yield
        finally:
            self.changed.touch()


DEMO = Shared(demo.DEMO.inventory, demo.DEMO.hosts, converge_demo)
BARE = Shared(bare.BARE.inventory, bare.BARE.hosts, bare.converge, bare.NOTES)
NINE = Shared(support.LAB_INVENTORY, lab_hosts.NINE, converge_nine)
