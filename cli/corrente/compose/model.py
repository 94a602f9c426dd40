# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose file's services while they are translated."""

from __future__ import annotations

import contextlib
import dataclasses
import pathlib
import typing as t

from corrente import variables
from corrente.errors import Failure
from corrente.user_text import printable


@dataclasses.dataclass(eq=False)
class Service:
    """``rest`` has the keys that no step has taken, and each of them is reported. All its scalars are texts.

    ``kind`` is the data service that replaces it. Otherwise it becomes the ``entry`` of ``app``, or is left out.
    """

    name: str
    rest: dict[str, t.Any]
    image: str = ""
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    depends_on: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    host_names: set[str] = dataclasses.field(default_factory=set)
    kind: str = ""
    app: str = ""
    used: dict[str, Service] = dataclasses.field(default_factory=dict)
    entry: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    notes: list[str] = dataclasses.field(default_factory=list)

    @property
    def product(self) -> str:
        """The image's name without its registry, owner and version."""
        return self.image.partition("@")[0].rpartition("/")[2].partition(":")[0]

    def take(self, *keys: str) -> t.Any:
        parent = self.rest
        for key in keys[:-1]:
            parent = parent.get(key) or {}
        return parent.pop(keys[-1], None)

    def put(self, key: str, name: str, value: t.Any) -> None:
        self.entry.setdefault(key, {})[name] = value

    def note(self, text: str) -> None:
        if text not in self.notes:
            self.notes.append(text)


@dataclasses.dataclass
class Stack:
    """``sections`` has the volumes, secrets and configs at the top of the file, and ``values`` the variables."""

    directory: pathlib.Path
    services: list[Service]
    sections: dict[str, t.Any]
    values: dict[str, str]
    secret_values: set[str]
    notes: list[str]
    # By its source, the application that owns a volume, and its name.
    volumes: dict[str, tuple[str, str]] = dataclasses.field(default_factory=dict)

    @property
    def apps(self) -> list[Service]:
        return [service for service in self.services if service.app]

    def named(self, host: str) -> Service | None:
        return next((service for service in self.services if host in service.host_names), None)

    def is_secret(self, name: str, value: str) -> bool:
        return variables.looks_secret(name, value) or any(secret in value for secret in self.secret_values)


@dataclasses.dataclass(frozen=True)
class Target:
    """The inventory. ``offered`` are its data services, and ``at_root`` is the application that has the route /."""

    root: pathlib.Path
    hosts: str
    offered: t.Container[str]
    reserved: t.Container[str]
    at_root: str = ""


def listed(value: t.Any) -> list[t.Any]:
    return value if isinstance(value, list) else [value] if value else []


def mapping(value: t.Any) -> dict[str, t.Any]:
    """From a dictionary, or a list of NAME=value and NAME."""
    if isinstance(value, dict):
        return value
    pairs = [item.partition("=") for item in listed(value)]
    return {name: text if equals else None for name, equals, text in pairs}


def is_true(value: str | None) -> bool:
    return (value or "").lower() in ("true", "yes", "on", "y")


@contextlib.contextmanager
def reading(service: str, part: str) -> t.Iterator[None]:
    """The file is not checked against Compose's schema, so any value may have another form than a step expects."""
    try:
        yield
    except (AttributeError, LookupError, TypeError, ValueError):
        cause = f"The {part} of the service {printable(service)} cannot be read."
        raise Failure(cause, "Check the file with `docker compose config`.") from None
