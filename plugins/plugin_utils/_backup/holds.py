# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Which applications are held while data are restored: their visitors get the maintenance page, and they stop. Pure.

Private to this collection.
"""

from __future__ import annotations

import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.holds import HELD, PAGE
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.calls import is_backing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.records import VOLUMES, data_names_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Entry

Values = t.Mapping[str, t.Any]
Catalog = t.Mapping[str, Entry]
# A worker finishes its task through its proxy, so that stops last.
STOP = """\
if command -v docker >/dev/null; then
  for proxy in no yes; do
    docker ps --filter label=novacorrente.tier={name} \\
      --format '{{{{.ID}}}} {{{{.Label "com.docker.compose.service"}}}}' |
      awk -v proxy=$proxy 'proxy == "yes" || $2 != "proxy" {{ print $1 }}' | xargs -r docker stop >/dev/null
  done
fi"""


def is_named(name: str, only: str) -> bool:
    """Whether restore_only has a database, bucket or volume, or a part of it."""
    parts = [part.strip() for part in only.split(",")]
    return any(f"{name}/".startswith(f"{part}/") or part.startswith((f"{name}.", f"{name}/")) for part in parts)


def present_name(catalog: Catalog, item: Values) -> str:
    """A volume's name with that which its application has now. Other data keep their names."""
    owner, _slash, volume = item["name"].partition("/")
    for name, stored_as in data_names_of(catalog).items():
        if item["tier"] == VOLUMES and stored_as == owner:
            return f"{name}/{volume}"
    return str(item["name"])


def reaches_all(catalog: Catalog, item: Values) -> bool:
    """Whether the options of these data also lead to data that the application's record does not name."""
    offer = catalog[item["tier"]]["offers"] if item["tier"] in catalog else None
    rule = offer["data"]["everything"] if offer and offer["data"] else {}
    return any(item.get("options", {}).get(key) == value for key, value in rule.items())


def users(catalog: Catalog, tiers: t.Collection[str], only: str, records: Values) -> list[str]:
    """The applications with data in these tiers, and the tiers themselves if visitors reach them directly.

    They are in the order in which they start. Without its record, an application may have any data of its services.
    """
    found = [name for name in catalog if name in tiers and catalog[name]["routes"]]
    for name in data_names_of(catalog):
        entry, data = catalog[name], records.get(name, {}).get("data")
        if data is None:
            is_user = bool(set(entry["uses"]) & set(tiers)) or (VOLUMES in tiers and not entry["remote"])
        else:
            restored = [item for item in data if item["tier"] in tiers]
            whole = not only or any(catalog[tier]["backup"]["parts"] == "patterns" for tier in catalog.keys() & tiers)
            names = [each for item in restored for each in (item["name"], present_name(catalog, item))]
            is_user = any(whole or is_named(each, only) for each in names)
            is_user = is_user or any(reaches_all(catalog, item) for item in restored)
        if is_user:
            found.append(name)
    held = with_callers(catalog, found)
    return [name for name in catalog if name in held]


def with_callers(catalog: Catalog, names: list[str]) -> list[str]:
    """Callers keep their data in a stateful application, and cannot work without one that they reach by TCP."""
    found, waiting = list(names), list(names)
    while waiting:
        entry = catalog[waiting.pop()]
        if is_backing(entry):
            new = [name for name in entry["clients"] if name not in found]
            found += new
            waiting += new
    return found


def not_whole(restoring: t.Iterable[str], recovery: Values) -> list[str]:
    """The tiers that a restore may have half replaced, and those that a recovery has not brought back."""
    return [*restoring, *(name for name, since in recovery.items() if since is None)]


def page_of(catalog: Catalog, host: str, root: str, name: str) -> list[str]:
    edges = [entry["name"] for entry in catalog.values() if entry["kind"] == "edge" and host in entry["hosts"]]
    return [shlex.quote(f"{root}/{edge}/{PAGE}{name}") for edge in edges]


def applications(catalog: Catalog, host: str, names: t.Container[str]) -> list[str]:
    """Those of them that a host runs, or looks after in a cluster."""
    return [name for name in data_names_of(catalog) if name in names and host in catalog[name]["hosts"]]


def with_stand_in(catalog: Catalog, present: t.Sequence[str]) -> Catalog:
    """Pods keep running while the host that stands for them is off, so another one has to hold them."""
    found = dict(catalog)
    for name, entry in catalog.items():
        if entry["remote"] and entry["hosts"][0] not in present:
            found[name] = {**entry, "hosts": list(present[:1])}
    return found


def stop_order(catalog: Catalog, names: t.Container[str]) -> list[str]:
    """Callers come before what they use, so that they can finish their work."""
    return [name for name in reversed(data_names_of(catalog)) if name in names]


def in_clusters(catalog: Catalog, host: str, names: t.Container[str]) -> list[str]:
    return [name for name in applications(catalog, host, names) if catalog[name]["remote"]]


def closing(catalog: Catalog, host: str, root: str, names: t.Collection[str]) -> str:
    """The shell command that holds the applications for a recovery, on a host that may have no Python."""
    files = [f"{HELD}/{name}" for name in applications(catalog, host, names)]
    files += [page for name in names if catalog[name]["routes"] for page in page_of(catalog, host, root, name)]
    lines = [f'mkdir -p "$(dirname {file})" && : > {file} && sync {file} "$(dirname {file})"' for file in files]
    return "\n".join(["set -e; umask 022", *lines]) if lines else ""


def stopping(catalog: Catalog, host: str, names: t.Container[str]) -> str:
    lines = []
    for name in stop_order(catalog, applications(catalog, host, names)):
        entry = catalog[name]
        if entry["remote"]:
            continue
        if "restored" in entry["hooks"]:
            lines.append(STOP.format(name=name))
        else:
            unit = f"platform-job-{name}.service"
            lines.append(f"if systemctl cat {unit} >/dev/null 2>&1; then systemctl stop {unit}; fi")
    return "\n".join(["set -e", *lines]) if lines else ""


def unmarking(names: t.Iterable[str]) -> str:
    """site.yml then starts these, and ends their maintenance page."""
    return shlex.join(["rm", "-f", *(f"{HELD}/{name}" for name in names)])
