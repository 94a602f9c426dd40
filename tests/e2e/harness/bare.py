# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform of the fault tests: the edge, MongoDB, Redis and two small applications on three hosts.

Under load the demo fills two cores, and a rollout gets next to nothing of them.
"""

from __future__ import annotations

import contextlib
import json
import pathlib
import typing as t
import uuid

from harness import from_init, lab_hosts, support, user_project, visitors

NOTES = "/notes/mongodb"
BARE = from_init.Platform(
    support.REPO / "inventories" / "bare",
    lab_hosts.BARE,
    vip="198.18.0.204",
    services="mongodb,redis",
    apps=pathlib.Path(__file__).with_name("bare_apps.yml"),
    groups=("api", "scheduler"),
)
SETTINGS = {
    "platform_observability": False,
    "platform_ssh_tunnel": False,
    "platform_canary_seconds": 5,
    "backup_schedules": {},
}


def converge() -> None:
    if BARE.inventory.exists():
        BARE.copy_apps()
    images = user_project.sources("mongodb", "redis", "notes")
    BARE.converge({**from_init.lab_settings("all/lab.yml"), **SETTINGS, "registry_sources": images})


def stored() -> set[str]:
    status, body = visitors.ask(NOTES)
    assert status == 200, body
    return set(json.loads(body))


@contextlib.contextmanager
def reading() -> t.Iterator[None]:
    """A client reads from MongoDB through the API meanwhile, and none of its requests may fail."""
    with visitors.traffic(lambda _number: visitors.ask(NOTES), rate=1) as reads:
        yield
    reads.assert_none_failed("reads")


@contextlib.contextmanager
def reading_and_writing() -> t.Iterator[None]:
    """Another client writes, and each of its writes has to be there afterwards."""
    prefix = uuid.uuid4().hex[:4]

    def write(number: int) -> tuple[int, str]:
        return visitors.ask(f"{NOTES}/{prefix}-{number}", method="POST")

    with reading(), visitors.traffic(write, rate=2) as writes:
        yield
    writes.assert_none_failed("writes")
    assert {f"{prefix}-{number}" for number in writes.answers} - stored() == set()
