# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out, once a run, whether it goes on without a host that is off."""

from __future__ import annotations

import concurrent.futures
import contextvars

from .._base import hosts_off, lock_hosts
from .._base.addresses import addresses
from .._catalog.catalog import managed_hosts
from .._rollout.lock import roll_call
from .controller import AnyController


def find_hosts_off(controller: AnyController) -> None:
    inventory = controller.inventory
    if hosts_off.are_known() or len(inventory.groups["all"]) < lock_hosts.COUNT:
        return
    managed, asked = managed_hosts(inventory.catalog, inventory.groups), {}
    with concurrent.futures.ThreadPoolExecutor(32) as pool:
        for host in managed:
            session = controller.session(host)
            asked[host] = pool.submit(contextvars.copy_context().run, session.command, roll_call.COMMAND)
    answers = {host: future.result() for host, future in asked.items()}
    silent = [host for host in managed if roll_call.is_off(answers[host])]
    hosts_off.note(roll_call.spared(answers, dict(zip(silent, addresses(silent, inventory.hostvars), strict=True))))
    for host in hosts_off.names():
        controller.warn(f"Warning: {roll_call.OFF.format(host=host)}")
