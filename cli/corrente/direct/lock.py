# SPDX-License-Identifier: GPL-3.0-or-later
"""The platform's lock, as this process takes it, waits for it, and reads what is kept with it."""

from __future__ import annotations

import contextlib
import functools
import os
import threading
import time
import typing as t

import click

from ansible_collections.novacorrente.platform.plugins.module_utils._host.platform_lock import describe
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import checkout, holder
from corrente.direct.children import Children
from corrente.direct.session import Answer, Session
from corrente.errors import Failure, Stale, Unsuited
from corrente.inventory import Inventory
from corrente.text import printable

# Seconds between two renewals, and between two requests for the lock.
HEARTBEAT, PAUSE = 30, 2


def request(root: str) -> dict[str, t.Any]:
    own = {"holder": holder.described(os.getpid(), {}), "run": holder.new_run(), "heartbeat": HEARTBEAT}
    return {"state": "taken", "root": root, **own}


def take(session: Session, root: str, ended: threading.Event) -> Answer:
    """Renews it until the run has ``ended``, since a gate may wait for longer than the lock lasts."""
    ask = functools.partial(session.module, "rollout_lock")
    answer = holder.ask_for_lock(ask, request(root))

    def renew() -> None:
        while not ended.wait(HEARTBEAT):
            if ask({"state": "renewed", "root": root, "run": answer["run"]}).get("refused"):
                return

    if "since" in answer:
        threading.Thread(target=renew, daemon=True).start()
    return answer


def on_lock_host(children: Children) -> tuple[Session, str]:
    """Its session and its platform_root. Raises Unsuited."""
    inventory = children.inventory
    hosts = inventory.groups.get("ops") or list(managed_hosts(inventory.catalog, inventory.groups))
    host = inventory.value("rollout_keeper") or hosts[0]
    if host not in inventory.groups["all"]:
        raise Unsuited("rollout_keeper names no host")
    return children.session(host), inventory.value("platform_root", host=host)


@contextlib.contextmanager
def awaited(inventory: Inventory) -> t.Iterator[None]:
    """Holds it for the rollout that follows, which therefore reads the hosts as the last holder has left them."""
    ended, announced = threading.Event(), ""
    with Children(inventory) as children:
        try:
            session, root = on_lock_host(children)
        except Unsuited as reason:
            raise Failure(f"--wait does not work, because {reason}.", "Leave it out.") from None
        while (answer := take(session, root, ended)).get("refused"):
            if answer["held_by"]["run"] != announced:
                announced = answer["held_by"]["run"]
                click.echo(printable(f"Waiting for the rollout of {describe(answer['held_by'], time.time())}."))
            time.sleep(PAUSE)
        if "since" not in answer:
            raise Failure(answer["msg"], answer.get("stderr", ""), 2)
        os.environ[holder.HELD_BY] = str(os.getpid())
        try:
            yield
        finally:
            ended.set()
            session.module("rollout_lock", {"state": "released", "root": root, "run": answer["run"]})


def check_checkout(children: Children) -> None:
    """Before a build, whose change of the lock file would be in the way of `git pull`. The rollout checks again."""
    with contextlib.suppress(Unsuited):
        session, root = on_lock_host(children)
        deployed = session.module("rollout_lock", request(root), dry=True).get("deployed", {})
        # The build brings the lock file up to date.
        deployed.pop("outdated", None)
        found = checkout.admit(str(children.project.directory), children.inventory.applications(), "", False, deployed)
        if "refusal" in found:
            raise Stale(found["refusal"])
