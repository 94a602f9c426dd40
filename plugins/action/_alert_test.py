# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sends a test alert through each channel, and fails if Alertmanager cannot deliver one."""

from __future__ import annotations

import errno
import functools
import http.client
import json
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.module_utils.urls import open_url
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.module_utils._base import tunnel
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._monitoring import channels, delivery

ARGUMENTS = {"url": {"type": "str", "required": True}, "only": {"type": "str", "default": ""}}


class HostSilent(AnsibleActionFail):
    """Nothing answers at the address. A host that is on would refuse the connection."""


def ask(url: str, inventory: Inventory, path: str, body: object) -> str:
    try:
        with open_url(
            tunnel.reachable_url(url + path, checks=True),
            data=None if body is None else json.dumps(body),
            headers={"Content-Type": "application/json"},
            url_username=inventory.value("platform_prometheus_username", ""),
            url_password=inventory.value("platform_prometheus_password", ""),
            force_basic_auth=True,
            ca_path=inventory.value("platform_pki_dir", "") + "/ca.crt",
            use_proxy=False,
        ) as answer:
            return str(answer.read().decode())
    except (OSError, http.client.HTTPException) as error:
        cause = getattr(error, "reason", error)
        is_silent = isinstance(cause, TimeoutError) or getattr(cause, "errno", None) == errno.EHOSTUNREACH
        failure = HostSilent if is_silent else AnsibleActionFail
        raise failure(f"Alertmanager at {url} cannot be asked: {error}.") from None


def chosen(inventory: Inventory, only: str) -> dict[str, dict[str, int]]:
    """The messages that each destination should get."""
    people = inventory.value("prometheus_oncall_people", [])
    found, names = {}, []
    for label, given in channels.destinations(inventory.value("__prometheus_channels", []), people).items():
        names.append(str(given["name"]))
        if only in ("", names[-1]):
            found[label] = delivery.messages_of(given)
    if not names:
        raise AnsibleActionFail(f"{channels.NO_CHANNEL} {channels.FIX}")
    if not found:
        raise AnsibleActionFail(f"alert_test_only is {only}; it has to be one of {', '.join(names)}.")
    return found


class ActionModule(ActionBase):
    """Asks Alertmanager from the controller. The channels are secrets, so they are read as variables."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        _unused, args = self.validate_argument_spec(argument_spec=ARGUMENTS)
        inventory = Inventory(task_vars or {}, self._templar)
        wanted = chosen(inventory, args["only"])
        tunnel.use(inventory.value("__platform_tunnel", ""))
        asking = functools.partial(ask, args["url"], inventory)
        try:
            running = json.loads(asking("/api/v2/status", None))["config"]["original"]
        except HostSilent as error:
            return {**result, "unreachable": True, "msg": error.message}
        # Without its route, a test alert would go to other channels.
        if unknown := [label for label in wanted if f'to="{label}"' not in running]:
            raise AnsibleActionFail(f"Alertmanager does not know {', '.join(unknown)} yet. Run site.yml first.")
        if self._task.check_mode:
            return {**result, "outcomes": dict.fromkeys(wanted, "would be tested")}
        outcomes = {}
        for label, messages in wanted.items():
            outcomes[label] = delivery.send(asking, inventory.value("platform_name", ""), label, messages)
        if failed := [label for label, outcome in outcomes.items() if outcome != delivery.DELIVERED]:
            cause = "See journalctl -u prometheus-alertmanager on this host."
            result.update(failed=True, msg=f"The test alert did not reach {', '.join(failed)}. {cause}")
        return {**result, "outcomes": outcomes}
