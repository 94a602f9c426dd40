# SPDX-License-Identifier: GPL-3.0-or-later
"""The demo's platform on three hosts, which tests share. It returns to its snapshot after they have changed it."""

from __future__ import annotations

import contextlib
import os
import pathlib
import time
import typing as t
import unittest.mock

from harness import demo, lab_hosts, snapshots, support

SOURCES = (*snapshots.PRODUCT, "examples/pipeline", "inventories/lab", "inventories/prod")
SOURCES += ("tests/e2e/harness/demo.py", "tests/e2e/harness/prod_copy.py")
HOSTS = lab_hosts.DEMO
SNAPSHOT = snapshots.Snapshot(support.DEMO_INVENTORY, HOSTS)
# A file, so that the next run knows what a killed test has left.
CHANGED = SNAPSHOT.folder / "changed"


def serves() -> bool:
    return all(map(support.all_healthy, support.hosts())) and support.fetch("/health")[0] == 200


def is_on() -> bool:
    return len(lab_hosts.ids(HOSTS, every=False)) == len(HOSTS)


def make_current(inventory: pathlib.Path, hosts: t.Collection[str]) -> None:
    """Makes it the one platform of several hosts that runs, and the one that the make targets mean."""
    lab_hosts.shut_down(lab_hosts.SHARED - {*hosts})
    support.CURRENT.parent.mkdir(mode=0o700, exist_ok=True)
    support.CURRENT.unlink(missing_ok=True)
    support.CURRENT.symlink_to(inventory)


def select() -> None:
    """Makes the demo the current platform, without what tests have left on it."""
    lab_hosts.remove(lab_hosts.DEMO_NODE)
    make_current(support.DEMO_INVENTORY, HOSTS)
    if CHANGED.exists() and SNAPSHOT.version():
        began = time.monotonic()
        SNAPSHOT.restore()
        print(f"Restored the three hosts from their snapshot in {time.monotonic() - began:.0f} s", flush=True)
    elif CHANGED.exists():
        lab_hosts.remove(HOSTS)
    CHANGED.unlink(missing_ok=True)


def start() -> None:
    """Brings the platform to a first deployment of today's sources, and waits until it serves."""
    select()
    version = snapshots.fingerprint(*SOURCES) + os.environ.get("LAB_STORES", "")
    if SNAPSHOT.version() != version:
        demo.deploy_by_the_manual()
        SNAPSHOT.save(version)
    support.boot(*({*HOSTS} - lab_hosts.ids(HOSTS, every=False).keys()))
    print(f"The three hosts serve after {support.wait_for('a platform that serves', serves, 420, 1):.0f} s", flush=True)


def mark_changed() -> None:
    CHANGED.parent.mkdir(parents=True, exist_ok=True)
    CHANGED.touch()


@contextlib.contextmanager
def in_use() -> t.Iterator[None]:
    """Lets all helpers work on this platform."""
    with unittest.mock.patch.dict(os.environ, demo.DEMO.environment()), support.using(support.DEMO_INVENTORY):
        yield


def begin(marks: t.Collection[str]) -> None:
    if {"first_deployment", "last_release"} & {*marks}:
        lab_hosts.remove(HOSTS)
    if "last_release" in marks:
        select()
        mark_changed()
        demo.deploy_last_release()
    else:
        start()


@contextlib.contextmanager
def for_tests(marks: t.Collection[str]) -> t.Iterator[None]:
    """Runs the platform as the tests' marks ask for it. With E2E_KEEP=1, one that runs is taken as it is.

    The hosts are off afterwards, unless they ran before, as a demo does.
    """
    was_on = is_on()
    stays_on = support.KEEP or (was_on and not CHANGED.exists() and "long" not in marks)
    try:
        with in_use():
            if not (support.KEEP and was_on):
                begin(marks)
            if "long" in marks:
                mark_changed()
            yield
    finally:
        if not stays_on:
            lab_hosts.remove(lab_hosts.DEMO_NODE)
            (lab_hosts.cut_power if CHANGED.exists() else lab_hosts.shut_down)(HOSTS)
