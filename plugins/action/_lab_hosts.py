# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates, starts or removes the hosts of a lab, and waits for SSH.

Each is a container with systemd. One that differs from its description is recreated, without its data.
"""

from __future__ import annotations

import dataclasses
import typing as t

from ansible.errors import AnsibleActionFail
from ansible.plugins.action import ActionBase

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import plain
from ansible_collections.novacorrente.platform.plugins.plugin_utils._lab import hosts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._lab.engine import LabEngine, LabError, connected

ARGUMENTS = {
    "state": {"type": "str", "choices": ["present", "absent"], "default": "present"},
    "engine": {"type": "str", "required": True},
    "name": {"type": "str", "required": True},
    "hosts": {"type": "dict", "default": {}},
    "add_only": {"type": "bool", "default": False},
    "image": {"type": "str"},
    "subnet": {"type": "str"},
    "bridge": {"type": "str"},
    "checkout": {"type": "str"},
    "identity": {"type": "str"},
    "authorized_key": {"type": "str"},
    "boot_timeout": {"type": "int", "default": 120},
}
REQUIRED_IF = [("state", "present", ("image", "subnet", "bridge", "checkout", "identity", "authorized_key"))]


def present(engine: LabEngine, args: t.Mapping[str, t.Any], dry: bool) -> dict[str, t.Any]:
    lab = hosts.Lab(**{field.name: args[field.name] for field in dataclasses.fields(hosts.Lab)})
    machine = engine.machine(lab.image)
    plan = hosts.plan(lab, hosts.specification(lab, machine), engine.containers())
    lacks_network = not hosts.has_network(lab, engine.networks())
    host_keys = {}
    if not dry:
        engine.remove(plan.remove)
        if lacks_network:
            engine.create_network(lab)
        host_keys = engine.boot(lab, machine, plan, args["boot_timeout"])
    return {
        "changed": bool(lacks_network or plan.remove or plan.create or plan.start),
        "removed": plan.remove,
        "created": plan.create,
        "started": plan.start,
        "host_keys": host_keys,
    }


def absent(engine: LabEngine, dry: bool) -> dict[str, t.Any]:
    containers = sorted(hosts.name_of(container) for container in engine.containers())
    changed = bool(containers or engine.networks())
    if not dry:
        engine.remove(containers)
        engine.remove_network()
    return {"changed": changed, "removed": containers, "created": [], "started": [], "host_keys": {}}


class ActionModule(ActionBase):
    """Runs on the controller, whose engine has the lab."""

    _requires_connection = False

    def run(self, tmp: str | None = None, task_vars: dict[str, t.Any] | None = None) -> dict[str, t.Any]:
        result = super().run(tmp, task_vars)
        args = plain(self.validate_argument_spec(argument_spec=ARGUMENTS, required_if=REQUIRED_IF)[1])
        try:
            with connected(args["engine"], args["name"]) as engine:
                if args["state"] == "absent":
                    return {**result, **absent(engine, self._task.check_mode)}
                return {**result, **present(engine, args, self._task.check_mode)}
        except LabError as error:
            raise AnsibleActionFail(str(error)) from None
