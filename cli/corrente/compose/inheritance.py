# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves `extends` between the services of one Compose file. Pure."""

from __future__ import annotations

import copy
import dataclasses
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import input_limits
from corrente.compose.model import listed, mapping, reading
from corrente.errors import Failure

MERGE_FIRST = "Merge the files with `docker compose config --no-interpolate > merged.yml`, and import that."
Keys = dict[str, t.Any]


def hashable(value: t.Any) -> t.Hashable:
    if isinstance(value, dict):
        return frozenset((key, hashable(item)) for key, item in value.items())
    return tuple(map(hashable, value)) if isinstance(value, list) else t.cast(t.Hashable, value)


def overlaid(base: t.Any, own: t.Any, key: str = "") -> t.Any:
    """The result shares parts with both."""
    if key in ("environment", "labels", "args", "depends_on"):
        return mapping(base) | mapping(own)
    if key == "build":
        base, own = ({"context": each} if isinstance(each, str) else each for each in (base, own))
    if isinstance(base, dict) and isinstance(own, dict):
        return base | {name: overlaid(base.get(name), value, name) for name, value in own.items()}
    if key == "env_file" or (isinstance(own, list) and key not in ("command", "entrypoint", "test")):
        repeated = set(map(hashable, listed(own)))
        return [item for item in listed(base) if hashable(item) not in repeated] + listed(own)
    return own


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


def base_of(name: str, services: t.Mapping[str, Keys]) -> str:
    base = services[name].get("extends")
    if isinstance(base, dict):
        if base.get("file"):
            raise Failure(f"The service {name!r} extends one in another file.", MERGE_FIRST)
        base = base["service"]
    return t.cast(str, base or "")


def ancestry(name: str, services: t.Mapping[str, Keys]) -> list[str]:
    """The service, the one that it extends, and so on."""
    names = [name]
    while base := base_of(names[-1], services):
        if base in names or base not in services:
            cause = f"The service {names[-1]!r} extends {base!r}, which is missing or extends it."
            raise Failure(cause, "Correct `extends`.")
        if len(names) > input_limits.MAX_DEPTH:
            cause = f"The service {name!r} has more than {input_limits.MAX_DEPTH} levels of `extends`."
            raise Failure(cause, f"Accepted are at most {input_limits.MAX_DEPTH}.")
        names.append(base)
    return names


def extended(services: t.Mapping[str, Keys], total: Total) -> dict[str, Keys]:
    """Each service with the keys that it inherits. No two share a part."""
    found: dict[str, Keys] = {}
    for name in services:
        with reading(name, "keys"):
            inherited = None
            for ancestor in reversed(ancestry(name, services)):
                if ancestor not in found:
                    own = {key: value for key, value in services[ancestor].items() if key != "extends"}
                    found[ancestor] = own if inherited is None else overlaid(inherited, own)
                    total.add(found[ancestor], ancestor)
                inherited = found[ancestor]
    return {name: copy.deepcopy(found[name]) for name in services}
