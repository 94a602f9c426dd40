# SPDX-License-Identifier: GPL-3.0-or-later
"""Takes the platform's lock, and renews it while this process drives the run."""

from __future__ import annotations

import os
import signal
import threading
import typing as t

from ansible.errors import AnsibleError

from .._base import hosts_off, lock_hosts
from .._catalog.catalog import managed_hosts
from .._rollout.lock import holder
from .._rollout.lock.majority import Lock
from .controller import AnyController, Inventory
from .session import Answer

# Seconds between two renewals.
HEARTBEAT = 30


def request(controller: AnyController, heartbeat: float = HEARTBEAT) -> Answer:
    variables = controller.variables(controller.inventory.groups["all"][0])
    own = {"holder": holder.described(controller.pid, variables), "run": holder.new_run(), "heartbeat": heartbeat}
    return {"state": "taken", **own}


def on_hosts(controller: AnyController, roots: t.Mapping[str, str], dry: bool = False) -> Lock:
    """Returns the lock on ``roots``, which has platform_root by lock host. Call it in the main thread."""
    sessions = {host: controller.session(host) for host in hosts_off.present(roots)}
    return Lock(roots, lambda host, given: sessions[host].module("_rollout_lock", given, dry), hosts_off.names())


def take(controller: AnyController, lock: Lock, asked: Answer, ended: threading.Event) -> Answer:
    """Takes the lock, and renews it until the run has ``ended``. A gate may outlast the lock."""
    answer = lock.call(asked)

    def keep() -> None:
        if cause := lock.keep(answer["run"], asked["heartbeat"], ended.wait):
            controller.warn(f"\n{cause}")
            os.kill(controller.pid, signal.SIGTERM)

    if "since" in answer and asked["heartbeat"]:
        threading.Thread(target=keep, daemon=True).start()
    return answer


def hosts_of(inventory: Inventory) -> list[str]:
    managed = managed_hosts(inventory.catalog, inventory.groups)
    hosts = lock_hosts.of_inventory(managed, inventory.groups, inventory.hostvars)
    if hosts[0] not in inventory.groups["all"]:
        raise AnsibleError(f"rollout_keeper is {hosts[0]!r}. Accepted is a host of the inventory.")
    return hosts
