# SPDX-License-Identifier: GPL-3.0-or-later
"""The shared platforms of several hosts. Each is deployed once, and returns to its snapshot after a change."""

from __future__ import annotations

import contextlib
import dataclasses
import functools
import os
import pathlib
import subprocess
import time
import typing as t

from harness import demo, lab_hosts, snapshots, support
from harness.snapshots import Snapshot

SOURCES = (*snapshots.PRODUCT, "examples/pipeline", "inventories/lab", "inventories/prod")
SOURCES += ("tests/e2e/harness/demo.py", "tests/e2e/harness/prod_copy.py")


@functools.cache
def sources() -> str:
    return snapshots.fingerprint(*SOURCES) + os.environ.get("LAB_STORES", "")


def converge_nine() -> None:
    subprocess.run(["make", "--no-print-directory", "converge"], cwd=support.REPO, check=True)
    support.succeed("pipeline", playbook="playbooks/run_pipeline.yml")


def serves() -> bool:
    """A host with only the registry, monitoring and backups has no containers."""
    healthy = all(support.all_healthy(host) or not support.containers(host) for host in support.hosts())
    return healthy and support.fetch("/health")[0] == 200


@dataclasses.dataclass(frozen=True)
class Shared:
    """``converge`` makes what is missing, and starts hosts that are off."""

    inventory: pathlib.Path
    hosts: t.Collection[str]
    converge: t.Callable[[], None]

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
        seconds = support.wait_for("a platform that serves", serves, 420, 1)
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

    def remove(self) -> None:
        lab_hosts.remove(self.hosts)
        self.changed.unlink(missing_ok=True)

    def for_file(self, request: t.Any) -> t.Iterator[None]:
        """The body of a fixture for each file, which follows the marks of its tests."""
        items = [item for item in request.session.items if item.path == request.path]
        marks = {mark.name for item in items for mark in item.iter_markers()}
        if "first_deployment" in marks and not support.KEEP:
            self.remove()
        failed_before = request.session.testsfailed
        with self.running(changes="long" in marks):
            yield
        # The exit status is set this early only by an interruption.
        if "tidy" in marks and request.session.testsfailed == failed_before and not request.session.exitstatus:
            self.changed.unlink(missing_ok=True)

    def for_session(self) -> t.Iterator[None]:
        """The body of a fixture that switches the hosts off at the end, unless they ran before, as a demo does."""
        was_up = self.is_up()
        yield
        if not (was_up or support.KEEP):
            switch_off = lab_hosts.cut_power if self.changed.exists() else lab_hosts.shut_down
            switch_off(self.hosts)


DEMO = Shared(demo.DEMO.inventory, demo.DEMO.hosts, demo.deploy_by_the_manual)
NINE = Shared(support.LAB_INVENTORY, lab_hosts.NINE, converge_nine)
