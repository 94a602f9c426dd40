# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which data would lose their application, and which have lost it. Pure.

It compares the records (records.py) of what the hosts run with those that the inventory asks for.

Private to this collection.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.records import VOLUMES
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.volumes import IMAGE_PREFIX

Values = t.Mapping[str, t.Any]
# Records by host and application. One of format version 3 has no key `data`.
Running = t.Mapping[str, t.Mapping[str, Values]]
# Records by application. Each also has its `hosts`, `stops_first`, whether its image is known (`has_image`), and by
# tier the number of a numbered database with the key that sets it (`numbers`).
Wanted = t.Mapping[str, Values]
# By data name, the `data` and `accounts` that no application has any more.
Former = dict[str, dict[str, t.Any]]
CODE = "APP_DATA_LEFT"


def has(record: Values, item: Values, host: str) -> bool:
    """Whether an application of the inventory leads to these data. A volume is only on its own host."""
    if item["tier"] == VOLUMES:
        owner, _slash, name = item["name"].partition("/")
        if host not in record["hosts"]:
            return False
        if not record["has_image"] and owner == record["data_name"] and name.startswith(IMAGE_PREFIX):
            return True
    return any((each["tier"], each["name"]) == (item["tier"], item["name"]) for each in record["data"])


def is_owned(item: Values, host: str, wanted: Wanted) -> bool:
    return any(has(record, item, host) for record in wanted.values())


def described(item: Values, host: str) -> str:
    return str(item["what"]) + (f" on {host}" if item["tier"] == VOLUMES else "")


def successor_of(old: Values, running: Running, wanted: Wanted) -> str:
    """The new application that is this one by another name, as it has its code or takes one of its routes."""
    routes = {(each["host"], each["path"]) for each in old.get("routes", ())}
    new = {name: record for name, record in wanted.items() if not any(name in apps for apps in running.values())}
    for name, record in new.items():
        if record["data_name"] == old["data_name"] or routes & {(one["host"], one["path"]) for one in record["routes"]}:
            return name
    return next((name for name, record in new.items() if record["origin"] == old["origin"]), "")


def left_behind(old: Values, new: Values, host: str, wanted: Wanted) -> list[Values]:
    """The data that lose their owner, or in whose place the application gets others."""
    known = {(item["tier"], item["name"]) for item in old["data"]}
    replaced = {item["tier"] for item in new["data"] if (item["tier"], item["name"]) not in known}
    gone = [item for item in old["data"] if not has(new, item, host)]
    return [item for item in gone if item["tier"] in replaced or not is_owned(item, host, wanted)]


def way_to_keep(name: str, old: Values, new: Values, host: str, items: t.Sequence[Values]) -> str:
    if new["data_name"] != old["data_name"]:
        return f"set data_name: {old['data_name']} in the entry of {name}"
    if host not in new["hosts"] and all(item["tier"] == VOLUMES for item in items):
        return f"keep {name} on {host}"
    return f"set {' and '.join(dict.fromkeys(item['keep'] for item in items))} in the entry of {name}"


def refusal(name: str, subject: str, data: str, way: str) -> AppProblem:
    fix = f"To keep the data, {way}. To go on without them, run corrente deploy --leave-data {name}, or site.yml -e leave_data={name}. They are not deleted."
    return AppProblem(name, "", None, f"{subject} go on without {data}", "settings that lead to its data", CODE, fix=fix)


def suspicions(former_name: str, old: Values, running: Running, wanted: Wanted) -> t.Iterator[AppProblem]:
    """What can be told from a record of format version 3, which has only the tiers in use and a `number`."""
    heir = next((name for name, new in wanted.items() if new["data_name"] == former_name), "")
    for tier, (number, key) in wanted[heir]["numbers"].items() if heir else ():
        if tier in old["uses"] and old.get("number", number) != number:
            way = f"set {key}: '{old['number']}' in the entry of {heir}"
            yield refusal(heir, "would", f"the database {old['number']} of {tier}", way)
    for name, new in () if heir else wanted.items():
        is_new = not any(name in apps for apps in running.values())
        tiers = {item["tier"] for item in new["data"]}
        if name == former_name or (is_new and tiers and tiers - {VOLUMES} <= set(old["uses"])):
            subject = "would" if name == former_name else f"may replace {former_name}, and would"
            way = f"set data_name: {former_name} in the entry of {name}"
            yield refusal(name, subject, f"the data of {former_name}", way)


def losses(former_name: str, old: Values, host: str, running: Running, wanted: Wanted) -> t.Iterator[AppProblem]:
    name = former_name if former_name in wanted else successor_of(old, running, wanted)
    if name and (items := left_behind(old, wanted[name], host, wanted)):
        subject = "would" if name == former_name else f"replaces {former_name}, and would"
        data = ", ".join(described(item, host) for item in items)
        yield refusal(name, subject, data, way_to_keep(name, old, wanted[name], host, items))


def clashes(former_name: str, old: Values, wanted: Wanted) -> t.Iterator[AppProblem]:
    for name, new in () if former_name in wanted else wanted.items():
        if new["stops_first"] and new["data_name"] == old.get("data_name", former_name):
            problem = f"has strategy: stop_first, and would run beside {former_name} on the same data"
            fix = f"Deploy once without both entries, and then add {name} again with its data_name."
            yield AppProblem(name, "", None, problem, "a rename in two deployments", CODE, fix=fix)


def problems(running: Running, wanted: Wanted, allowed: t.Container[str]) -> t.Iterator[tuple[AppProblem, str]]:
    """Each with the host that has shown it. ``allowed`` has the applications that may leave their data."""
    for host, apps in running.items():
        for former_name, old in apps.items():
            found: list[AppProblem] = []
            if "data" in old:
                found += losses(former_name, old, host, running, wanted)
            elif "uses" in old:
                found += suspicions(former_name, old, running, wanted)
            found = [problem for problem in found if problem.app not in allowed and former_name not in allowed]
            for problem in (*clashes(former_name, old, wanted), *found) if old else ():
                yield problem, host


def emptied(tiers: t.Iterable[str], running: Running, wanted: Wanted, allowed: t.Container[str]) -> list[str]:
    """Why these tiers must not start without a member that has their data."""
    found = []
    for tier in tiers:
        names = set()
        for host, apps in running.items():
            for old in apps.values():
                data = [item for item in old.get("data", ()) if item["tier"] == tier]
                names |= {name for name, new in wanted.items() if any(has(new, item, host) for item in data)}
        if users := sorted(name for name in names if name not in allowed):
            found.append(
                f"{tier} would start empty, because no host of its group has a member, and {', '.join(users)} had data "
                f"in it ({CODE}). To keep the data, put a former host back into the group, or run disaster_recovery.yml "
                f"-e restore_tier={tier}. To go on without them, run corrente deploy --leave-data {','.join(users)}, "
                f"or site.yml -e leave_data={','.join(users)}."
            )
    return found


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
