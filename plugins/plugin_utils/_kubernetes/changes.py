# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What differs between objects, for the plan and for --diff. The values of a Secret are never shown. Pure.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._kubernetes.client import LABEL_PART, RELEASE, Object
from ansible_collections.novacorrente.platform.plugins.plugin_utils._kubernetes.objects import CONFIG

# What is there and what would be there. None is an object that does not exist.
Change = tuple[Object | None, Object | None]

CERTIFICATES, RESTARTED = "platform.novacorrente/certificates", "platform.novacorrente/restarted"
UNITS = {"": 1, "k": 10**3, "M": 10**6, "Gi": 2**30, "Ti": 2**40}
# They follow from other changes, which the plan names.
FOLLOWING = re.compile(rf"(secretName|secretKeyRef\.name|secretTargetRef\..*|{re.escape(RELEASE)})$")


def key_of(item: Object) -> tuple[str, str]:
    return item["kind"], item["metadata"]["name"]


def part_of(item: Object) -> str:
    return str((item["metadata"].get("labels") or {}).get(LABEL_PART, ""))


def content(item: Object) -> Object:
    """An object without what the cluster keeps about it."""
    metadata = {key: value for key, value in item["metadata"].items() if key in ("name", "labels", "annotations")}
    return {**{key: value for key, value in item.items() if key != "status"}, "metadata": metadata}


def contains(live: t.Any, wanted: t.Any) -> bool:
    """Whether an object has all that is wanted. The cluster writes 1024Gi as 1Ti."""
    if isinstance(wanted, dict):
        return isinstance(live, dict) and all(contains(live.get(key), value) for key, value in wanted.items())
    amounts = [re.fullmatch(r"(\d+)(|k|M|Gi|Ti)", str(each)) for each in (live, wanted)]
    return bool(live == wanted) or (all(amounts) and len({int(each[1]) * UNITS[each[2]] for each in amounts if each}) == 1)


def flat(value: t.Any, path: str = "") -> dict[str, t.Any]:
    if isinstance(value, list) and value and all(isinstance(item, dict) for item in value):
        value = {str(item.get("name", number)): item for number, item in enumerate(value)}
    if not isinstance(value, dict):
        return {path: value}
    return {name: leaf for key, item in value.items() for name, leaf in flat(item, f"{path}.{key}" if path else key).items()}


def shown(change: Change) -> list[Object]:
    before, after = (content(item) if item else {} for item in change)
    if "Secret" not in (before.get("kind"), after.get("kind")):
        return [before, after]
    old, new = before.get("data") or {}, after.get("data") or {}
    hidden = (dict.fromkeys(old, "(secret)"), {key: "(another secret)" if old.get(key, value) != value else "(secret)" for key, value in new.items()})
    # `kubectl apply` keeps a copy of the data in an annotation.
    return [
        {**item, "metadata": {**item["metadata"], "annotations": {}}, "data": data} if item else {} for item, data in zip((before, after), hidden, strict=True)
    ]


def title(change: Change) -> str:
    return " ".join(key_of(change[1] or change[0] or {}))


def reasons(change: Change, most: int = 4) -> list[str]:
    if not all(change):
        return [f"{title(change)} is {'created' if change[1] else 'removed'}"]
    before, after = map(flat, shown(change))
    paths = [path for path in {**before, **after} if before.get(path) != after.get(path) and path != "metadata.name" and not FOLLOWING.search(path)]
    if part_of(change[1] or {}) == CONFIG or "data.ca.crt" in after or "data..dockerconfigjson" in after:
        return [f"{path.removeprefix('data.')} changes" for path in paths]
    short = {path: re.sub(r"^spec\.(jobTemplate\.spec\.)?(template\.(spec\.(containers\.)?)?)?", "", path) for path in paths}
    found = [f"{title(change)}: {short[path]} {before.get(path, '(none)')} -> {after.get(path, '(none)')}" for path in paths]
    return found[:most] + [f"{title(change)}: {len(found) - most} more fields"] * (len(found) > most)


def diff(change: Change) -> dict[str, str]:
    before, after = (yaml.safe_dump(item) if item else "" for item in shown(change))
    return {"before_header": title(change), "after_header": title(change), "before": before, "after": after}
