#!/usr/bin/python
# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads a host's system, addresses, disks, memory, ports and clock, and returns findings for validation.

A port that one of the platform's containers holds does not count as taken.
"""

from __future__ import annotations

DOCUMENTATION = "{module: _preflight, short_description: Private, description: It may change.}"

import contextlib
import glob
import os
import time
import traceback
import typing as t

from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._base.journal import Journal
from ansible_collections.novacorrente.platform.plugins.module_utils._host import (
    address,
    applications,
    edge_addresses,
    existing,
    people,
    takeover,
)
from ansible_collections.novacorrente.platform.plugins.module_utils._host.checks import check_root
from ansible_collections.novacorrente.platform.plugins.module_utils._host.converged import FACT, Converged, own_fact
from ansible_collections.novacorrente.platform.plugins.module_utils._host.packages import is_apt_ready
from ansible_collections.novacorrente.platform.plugins.module_utils._host.preflight import Wanted, poll


def drift(module: AnsibleModule) -> dict[str, t.Any]:
    """Records that cannot be read only mean that the run checks everything itself."""
    if module.params["drift"]:
        with contextlib.suppress(OSError, ValueError, KeyError, TypeError):
            converged = Converged(module, module.params["root"])
            return {"trees": converged.trees, "unchanged": converged.unchanged(), "uids": people.uids()}
    return {"trees": {}, "unchanged": {}}


def root_findings(root: str) -> list[dict[str, t.Any]]:
    """The host's fact still looks below the root of the last run."""
    has_members = glob.glob(os.path.join(glob.escape(root), "*", "current"))
    return [] if has_members else check_root(root, own_fact().get("tiers", ()))


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "address": {"type": "str"},
            "ports": {
                "type": "list",
                "elements": "dict",
                "default": [],
                "options": {
                    "port": {"type": "int", "required": True},
                    "tier": {"type": "str", "required": True},
                    "processes": {"type": "list", "elements": "str"},
                    "units": {"type": "list", "elements": "str"},
                    "purpose": {"type": "str", "default": "service"},
                    "variable": {"type": "str", "default": ""},
                },
            },
            "tiers": {"type": "list", "elements": "str"},
            "mongodb_version": {"type": "str", "default": "8.0"},
            "stoppable": {"type": "list", "elements": "str"},
            "root": {"type": "path", "default": "/srv/platform"},
            "directories": {"type": "list", "elements": "path", "default": ["/srv/platform", "/var/lib/docker"]},
            "min_disk_gib": {"type": "float", "default": 5},
            "min_inodes": {"type": "int", "default": 100000},
            "min_memory_mib": {"type": "int", "default": 0},
            "memory_limits": {"type": "dict", "default": {}},
            "recorded_cpus": {"type": "int", "default": 0},
            "recorded_memory_mib": {"type": "int", "default": 0},
            "clock_tolerance": {"type": "float", "default": 5},
            "connection": {"type": "dict", "default": {}},
            "from_inventory": {"type": "bool", "default": False},
            "drift": {"type": "bool", "default": True},
            "engine": {"type": "str", "default": "distribution"},
            "planned": {"type": "dict", "default": {}},
            "closed_ports": {"type": "list", "elements": "int"},
            "supported": {
                "type": "list",
                "elements": "dict",
                "default": [{"id": "debian", "version": "12"}, {"id": "debian", "version": "13"}],
                "options": {"id": {"type": "str", "required": True}, "version": {"type": "str", "required": True}},
            },
        },
        supports_check_mode=True,
    )
    params = module.params
    wanted = Wanted(
        address=params["address"],
        ports=params["ports"],
        directories=params["directories"],
        minimum_disk_gib=params["min_disk_gib"],
        minimum_inodes=params["min_inodes"],
        memory_mib=params["min_memory_mib"],
        memory_limits=params["memory_limits"],
        recorded_cpus=params["recorded_cpus"],
        recorded_memory_mib=params["recorded_memory_mib"],
        supported=params["supported"],
        tiers=params["tiers"],
        mongodb_version=params["mongodb_version"],
        stoppable=params["stoppable"],
        dry_run=module.check_mode,
    )
    try:
        findings, facts = poll(wanted)
        planned = takeover.Planned(**params["planned"])
        findings += takeover.check(existing.read(params["root"]), planned, params["engine"], params["tiers"] or ())
        left_open = [record["name"] for record in Journal(params["root"]).open()]
        found: dict[str, t.Any] = {"preflight": facts, "left_open": left_open}
        found["applications"] = applications.report(params["root"])
        found["apt_is_ready"] = not os.path.exists(FACT) and is_apt_ready()
        found["former_address"] = address.lost(address.recorded(), params["address"], facts["addresses"])
        if params["closed_ports"] is not None:
            found["edge"] = edge_addresses.report(params["root"], params["address"], params["closed_ports"])
        findings += root_findings(params["root"]) if params["address"] else []
    except Exception as error:  # a host that cannot be read is a finding, made by the action
        module.fail_json(msg=f"The host could not be read: {error}", exception=traceback.format_exc())
    module.exit_json(changed=False, findings=findings, **found, **drift(module), time=time.time())


if __name__ == "__main__":
    main()
