# SPDX-License-Identifier: GPL-3.0-or-later
"""Merges Compose files, and the services that extend each other, by Compose's rules. Pure."""

from __future__ import annotations

import copy
import dataclasses
import posixpath
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import input_limits
from corrente.compose.model import listed, mapping, target_of
from corrente.errors import Failure

MERGE_FIRST = "Merge the files with `docker compose config --no-interpolate > merged.yml`, and import that."
Keys = dict[str, t.Any]
# The keys that lead to each value with the tag !reset or !override, and that tag.
Tags = t.Mapping[tuple[str, ...], str]
# Each may be a list of names, too.
MAPPINGS = ("environment", "labels", "args", "depends_on", "networks")


def identity_of(key: str, item: t.Any) -> str:
    """Returns what an item of a list has in common with the one that it replaces."""
    if key == "volumes":
        return posixpath.normpath(target_of(key, item))
    if key in ("secrets", "configs") and isinstance(item, dict):
        return str(item.get("target") or item["source"])
    return str(item)


def overlaid(base: t.Any, own: t.Any, key: str = "") -> t.Any:
    """Merges two values of a key. The result shares parts with both."""
    if base is None or own is None:
        return base if own is None else own
    if key in MAPPINGS:
        return mapping(base) | mapping(own)
    if key == "build":
        base, own = ({"context": each} if isinstance(each, str) else each for each in (base, own))
    if isinstance(base, dict) and isinstance(own, dict):
        return base | {name: overlaid(base.get(name), value, name) for name, value in own.items()}
    if key in ("env_file", "tmpfs") or (isinstance(own, list) and key not in ("command", "entrypoint", "test")):
        return list({identity_of(key, item): item for item in [*listed(base), *listed(own)]}.values())
    return own


def merged(base: Keys, own: Keys, tags: Tags, place: tuple[str, ...] = ()) -> Keys:
    """Merges the keys at a ``place`` of a file into those before them, and applies the ``tags`` below it."""
    found: Keys = copy.deepcopy(overlaid(base, own))
    for path in (path for path in tags if path[: len(place)] == place and path != place):
        *parents, last = path[len(place) :]
        result, given = found, own
        for key in parents:
            result, given = result[key], given[key]
        if tags[path] == "!reset":
            result.pop(last, None)
        else:
            result[last] = copy.deepcopy(given[last])
    return found


@dataclasses.dataclass
class Total:
    """The size of all services so far, with what they inherit and what their env files bring."""

    values: int = 0
    characters: int = 0

    def add(self, value: t.Any, service: str) -> None:
        waiting = [value]
        while waiting:
            item = waiting.pop()
            self.values += 1
            if isinstance(item, str):
                self.characters += len(item)
            elif item:
                waiting += [*item, *item.values()] if isinstance(item, dict) else item
        if self.values > input_limits.MAX_VALUES or self.characters > input_limits.MAX_BYTES:
            limit = f"{input_limits.MAX_VALUES:,} keys and values, and {input_limits.SIZE} of text"
            cause = f"The services up to {service!r} are too large, with what `extends` and `env_file` give each."
            raise Failure(cause, f"Accepted are at most {limit}. Import the services in several files.")


def extended(name: str, services: t.Mapping[str, Keys], tags: Tags, heirs: tuple[str, ...] = ()) -> Keys:
    """Returns a service's keys with those that it inherits. ``heirs`` are the services that extend it."""
    own = dict(services[name])
    if not (base := own.pop("extends", None)):
        return own
    if isinstance(base, dict) and base.get("file"):
        raise Failure(f"The service {name!r} extends one in another file.", MERGE_FIRST)
    base = base["service"] if isinstance(base, dict) else base
    if base in (*heirs, name) or base not in services:
        raise Failure(f"The service {name!r} extends {base!r}, which is missing or extends it.", "Correct `extends`.")
    if len(heirs) >= input_limits.MAX_DEPTH:
        cause = f"The service {heirs[0]!r} has more than {input_limits.MAX_DEPTH} levels of `extends`."
        raise Failure(cause, f"Accepted are at most {input_limits.MAX_DEPTH}.")
    return merged(extended(base, services, tags, (*heirs, name)), own, tags, ("services", name))
