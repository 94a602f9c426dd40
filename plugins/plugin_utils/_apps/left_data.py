# SPDX-License-Identifier: GPL-3.0-or-later
"""The data that applications have left, and the rights that they keep in them. Pure."""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.ownership import (
    Running,
    Values,
    Wanted,
    described,
    has,
    is_owned,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.records import VOLUMES

# By data name, the `data` and `accounts` that no application has any more.
Former = dict[str, dict[str, t.Any]]


def kept_accounts(record: Values, wanted: Wanted) -> dict[str, t.Any]:
    owners = [each for each in wanted.values() if each["data_name"] == record["data_name"]]
    used = {service for each in owners for service in each["accounts"]}
    return {service: options for service, options in record["accounts"].items() if service not in used}


def former_after(before: t.Iterable[Former], running: Running, wanted: Wanted, forgotten: t.Container[str]) -> Former:
    """What has no owner once the inventory is deployed. ``before`` is what each host has noted."""
    records = [{**record, "data_name": name} for former in before for name, record in former.items()]
    for host, apps in running.items():
        for record in (each for each in apps.values() if "data" in each):
            data = [{**item, "host": host if item["tier"] == VOLUMES else ""} for item in record["data"]]
            records.append({**record, "data": data})
    found: Former = {}
    for record in records:
        data = [item for item in record["data"] if not is_owned(item, item["host"], wanted)]
        accounts = kept_accounts(record, wanted)
        if (data or accounts) and record["data_name"] not in forgotten:
            entry = found.setdefault(record["data_name"], {"data": [], "accounts": {}})
            known = {described(item, item["host"]) for item in entry["data"]}
            entry["data"] += [item for item in data if described(item, item["host"]) not in known]
            entry["accounts"].update(accounts)
    return found


def left_options(tier: str, service: str, earlier: t.Iterable[Values], data: t.Iterable[Values]) -> list[Values]:
    """The options with which ``earlier`` records of an application reach anything but its present ``data``."""
    names, found = {item["name"] for item in data if item["tier"] == tier}, []
    for record in earlier:
        items = [item for item in record["data"] if item["tier"] == tier]
        found += [item["options"] for item in items if item["name"] not in names and "options" in item]
        # A cache has no data to keep, and its account still has to serve.
        if not items and service in record["accounts"] and "origin" in record:
            found.append(record["accounts"][service])
    return found


def is_narrowed(running: Running, wanted: Wanted, uses: t.Mapping[str, t.Collection[str]]) -> bool:
    """Whether a release that runs has rights that its successor lacks. ``uses`` has the tiers of each application."""
    for host, apps in running.items():
        for name in apps.keys() & wanted.keys():
            old = apps[name]
            if set(old.get("uses", ())) - set(uses[name]):
                return True
            if not all(has(wanted[name], item, host) for item in old.get("data", ()) if item["tier"] != VOLUMES):
                return True
    return False


def warnings_of(former: Former) -> list[str]:
    found = []
    for name, record in sorted(former.items()):
        if data := ", ".join(described(item, item["host"]) for item in record["data"]):
            found.append(
                f"No application has {data} any more. It stays in the backups. Once you have removed it, run "
                f"corrente deploy --forget-data {name}, or site.yml -e forget_data={name}."
            )
    return found
