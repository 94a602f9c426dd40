# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's lock, as the command waits for it, and reads what is kept with it."""

from __future__ import annotations

import contextlib
import os
import threading
import time
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._host.platform_lock import describe
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.lock import (
    hosts_of,
    on_hosts,
    request,
    take,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import checkout, holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.majority import Lock
from corrente.direct.children import Children
from corrente.errors import Failure, Stale
from corrente.inventory import Inventory
from corrente.text import printable

# Seconds between two requests for the lock.
PAUSE = 2


def of_platform(children: Children, dry: bool = False) -> Lock:
    inventory = children.inventory
    children.find_hosts_off()
    return on_hosts(children, {host: inventory.value("platform_root", host=host) for host in hosts_of(inventory)}, dry)


@contextlib.contextmanager
def awaited(inventory: Inventory) -> t.Iterator[None]:
    """Holds it for the rollout that follows, which therefore reads the hosts as the last holder has left them."""
    ended, announced = threading.Event(), ""
    with Children(inventory) as children:
        if children.obstacle:
            raise Failure(f"--wait does not work, because {children.obstacle}.", "Leave it out.")
        lock = of_platform(children)
        while (answer := take(children, lock, request(children), ended)).get("refused"):
            if answer["held_by"]["run"] != announced:
                announced = answer["held_by"]["run"]
                click.echo(printable(f"Waiting for the rollout of {describe(answer['held_by'], time.time())}."))
            time.sleep(PAUSE)
        if "since" not in answer:
            raise Failure(answer["msg"], answer.get("stderr", ""), 2)
        os.environ[holder.HELD_BY] = str(os.getpid())
        os.environ[holder.NOTED_IN] = holder.notes_directory()
        try:
            yield
        finally:
            ended.set()
            lock.call({"state": "released", "run": answer["run"]})


def check_checkout(children: Children) -> None:
    """Before a build, whose change of the lock file would be in the way of `git pull`. The rollout checks again."""
    if not children.obstacle:
        deployed = of_platform(children, dry=True).call(request(children)).get("deployed", {})
        # The build brings the lock file up to date.
        deployed.pop("outdated", None)
        found = checkout.admit(str(children.project.directory), children.inventory.applications(), "", False, deployed)
        if "refusal" in found:
            raise Stale(found["refusal"])
