# SPDX-License-Identifier: GPL-3.0-or-later
"""Does what playbooks/internal/roll_call.yml does, once for a command."""

from __future__ import annotations

import concurrent.futures
import contextlib

import click

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import hosts_off, lock_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.addresses import addresses
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import managed_hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.errors import Unsuited
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import roll_call
from corrente.direct.children import Children


def find_hosts_off(children: Children) -> None:
    inventory = children.inventory
    if hosts_off.are_known() or len(inventory.groups["all"]) < lock_hosts.COUNT:
        return
    managed = managed_hosts(inventory.catalog, inventory.groups)
    # The playbook then asks by itself.
    with contextlib.suppress(Unsuited), concurrent.futures.ThreadPoolExecutor(32) as pool:
        asked = {host: pool.submit(children.session(host).command, roll_call.COMMAND) for host in managed}
        answers = {host: future.result() for host, future in asked.items()}
        hosts_off.note(
            roll_call.spared(answers, dict(zip(managed, addresses(managed, inventory.hostvars), strict=True)))
        )
    for host in hosts_off.names():
        click.echo(f"Warning: {roll_call.OFF.format(host=host)}", err=True)
