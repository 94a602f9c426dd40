# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses settings with which an application would go on without its data. Pure.

It compares the records (records.py) of what the hosts run with those that the inventory asks for.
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
# tier the number of a numbered database with the key that sets it (`numbers`). `per_host` has the volumes of which
# each host may have its own. One that is `at_gateway` has its routes in a cluster, and none at the edge.
Wanted = t.Mapping[str, Values]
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


def is_new(name: str, running: Running) -> bool:
    return not any(name in apps for apps in running.values())


def successor_of(old: Values, running: Running, wanted: Wanted) -> str:
    """The new application that is this one by another name, as it has its code or takes one of its routes."""
    routes = {(each["host"], each["path"]) for each in old.get("routes", ())}
    new = {name: record for name, record in wanted.items() if is_new(name, running)}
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


def or_rename(former_name: str, name: str) -> str:
    return f", or change its name back and run corrente rename {former_name} {name}"


def both_ways(keep: str, names: str) -> str:
    leave = f"corrente deploy --leave-data {names}, or site.yml -e leave_data={names}"
    return f"To keep the data, {keep}. To go on without them, run {leave}. Nothing is deleted."


def refusal(name: str, subject: str, data: str, way: str) -> AppProblem:
    problem, accepted = f"{subject} go on without {data}", "settings that lead to its data"
    return AppProblem(name, "", None, problem, accepted, CODE, fix=both_ways(way, name))


def suspicions(former_name: str, old: Values, running: Running, wanted: Wanted) -> t.Iterator[AppProblem]:
    """What can be told from a record of format version 3, which has only the tiers in use and a `number`."""
    heir = next((name for name, new in wanted.items() if new["data_name"] == former_name), "")
    for tier, (number, key) in wanted[heir]["numbers"].items() if heir else ():
        if tier in old["uses"] and old.get("number", number) != number:
            way = f"set {key}: '{old['number']}' in the entry of {heir}"
            yield refusal(heir, "would", f"the database {old['number']} of {tier}", way)
    for name, new in () if heir else wanted.items():
        tiers = {item["tier"] for item in new["data"]}
        if name == former_name or (is_new(name, running) and tiers and tiers - {VOLUMES} <= set(old["uses"])):
            subject = "would" if name == former_name else f"may replace {former_name}, and would"
            way = f"set data_name: {former_name} in the entry of {name}"
            way += "" if name == former_name else or_rename(former_name, name)
            yield refusal(name, subject, f"the data of {former_name}", way)


def losses(former_name: str, old: Values, host: str, running: Running, wanted: Wanted) -> t.Iterator[AppProblem]:
    name = former_name if former_name in wanted else successor_of(old, running, wanted)
    if name and (items := left_behind(old, wanted[name], host, wanted)):
        subject = "would" if name == former_name else f"replaces {former_name}, and would"
        data = ", ".join(described(item, host) for item in items)
        way = way_to_keep(name, old, wanted[name], host, items)
        if name != former_name and wanted[name]["data_name"] == name != old["data_name"]:
            way += or_rename(former_name, name)
        yield refusal(name, subject, data, way)


def single_volumes(record: Values, wanted: Wanted) -> list[Values]:
    """Those that all members of an application have to share."""
    apart = {name for each in wanted.values() for name in each.get("per_host", ())}
    return [item for item in record.get("data", ()) if item["tier"] == VOLUMES and item["name"] not in apart]


def divisions(name: str, old: Values, host: str, running: Running, wanted: Wanted) -> t.Iterator[AppProblem]:
    """An application with a volume stays on its one host, unless the inventory says that each host has its own."""
    if name not in wanted or any(name in apps for other, apps in running.items() if other != host):
        return
    added = [other for other in wanted[name]["hosts"] if other != host and other in running]
    items = [item for item in single_volumes(old, wanted) if has(wanted[name], item, host)]
    if added and items:
        problem = f"would start on {', '.join(added)} without {', '.join(described(item, host) for item in items)}"
        fix = f"Give {name} a group that has only {host}. If each host may have other files, set per_host: true."
        yield AppProblem(name, "", None, problem, "one host, or volumes with per_host: true", CODE, fix=fix)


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
                found += divisions(former_name, old, host, running, wanted)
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
            cause = f"no host of its group has a member, and {', '.join(users)} had data in it"
            keep = f"put a former host back into the group, or run disaster_recovery.yml -e restore_tier={tier}"
            found.append(f"{tier} would start empty, because {cause} ({CODE}). {both_ways(keep, ','.join(users))}")
    return found
