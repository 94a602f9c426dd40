# SPDX-License-Identifier: GPL-3.0-or-later
"""A Compose file's services while they are translated."""

from __future__ import annotations

import contextlib
import dataclasses
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.characters import character_name
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import SourceMount
from corrente import variables
from corrente.compose.secret_values import SecretValues
from corrente.errors import Failure
from corrente.text import printable


class Remark(str):
    """A note that needs no person. Only the report has it."""


class Predicted(str):
    """A note on an image that follows from its Dockerfile. A look at the built image replaces it."""


@dataclasses.dataclass
class Stage:
    """What a Dockerfile tells of an image. ``files`` has the name in the build's context by the path in the image."""

    directory: str = "/"
    files: dict[str, str] = dataclasses.field(default_factory=dict)
    volumes: list[str] = dataclasses.field(default_factory=list)


class Port(t.NamedTuple):
    """A TCP port of a container. ``outer`` is the host's, and 0 if the engine chooses it."""

    number: int
    outer: int = 0
    public: bool = False


class Call(t.NamedTuple):
    """A ``place`` of a service that names another. That is empty for its source code, which a variable may override."""

    other: Service
    port: int
    scheme: str
    place: str


@dataclasses.dataclass(eq=False)
class Service:
    """``rest`` has the keys that no step has taken, and each of them is reported. All its scalars are texts.

    ``kind`` is the data service that replaces it. Otherwise it becomes the ``entry`` of ``app``, or is left out.
    ``base`` is its image, or the one that it is built from. ``obstacle`` is why no data service can replace it.
    ``called`` has the calls of others to it, and ``is_needed`` says that an application calls it or depends on it.
    ``lines`` has the line of each of its keys, and of each text below a key. ``texts`` has its commands and files.
    ``proxied`` has the sites, with their ports, that a proxy which is left out has passed to it.
    """

    name: str
    rest: dict[str, t.Any]
    position: int = 0
    image: str = ""
    base: str = ""
    instructions: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    dockerfile: str = ""
    lines: dict[str, int] = dataclasses.field(default_factory=dict)
    texts: dict[str, str] = dataclasses.field(default_factory=dict)
    proxied: list[tuple[str, int]] = dataclasses.field(default_factory=list)
    is_addressed: bool = False
    is_client: bool = False
    is_needed: bool = False
    obstacle: str = ""
    published: list[Port] = dataclasses.field(default_factory=list)
    after: list[Service] = dataclasses.field(default_factory=list)
    buckets: list[str] = dataclasses.field(default_factory=list)
    rewritten: dict[str, str] = dataclasses.field(default_factory=dict)
    logins: set[str] = dataclasses.field(default_factory=set)
    calls: list[Call] = dataclasses.field(default_factory=list)
    called: list[tuple[Service, Call]] = dataclasses.field(default_factory=list)
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    depends_on: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    host_names: set[str] = dataclasses.field(default_factory=set)
    kind: str = ""
    app: str = ""
    used: dict[str, Service] = dataclasses.field(default_factory=dict)
    entry: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    notes: list[str] = dataclasses.field(default_factory=list)
    noted: set[str] = dataclasses.field(default_factory=set)
    # The ports that it publishes in an override file which is not imported.
    local_ports: list[int] = dataclasses.field(default_factory=list)
    # The keys that the file gives it, and its variables without a value.
    keys: tuple[str, ...] = ()
    unset: list[str] = dataclasses.field(default_factory=list)
    # The file that has the value of each variable. One from the shell has none.
    origins: dict[str, pathlib.Path | None] = dataclasses.field(default_factory=dict)
    # The variables of the .env beside its code.
    own_settings: dict[str, str] = dataclasses.field(default_factory=dict)
    # The mounts of its code, and the paths of all mounts whose files its image has to bring.
    source_mounts: list[SourceMount] = dataclasses.field(default_factory=list)
    from_image: set[str] = dataclasses.field(default_factory=set)
    # The directory of the project that each of its volumes takes the place of, by the volume's path.
    bound: dict[str, str] = dataclasses.field(default_factory=dict)
    copied: Stage | None = None
    # Whether its image begins in its working_dir, and whether it is part of the team's own application.
    has_directory: bool = False
    is_own: bool = False
    # What does its work if it is left out, and why it is left out or not replaced.
    replaced_by: str = ""
    reason: str = ""

    @property
    def product(self) -> str:
        """The image's name without its registry, owner and version."""
        image = (self.base or self.image).replace("mssql/server", "mssql")
        return image.partition("@")[0].rpartition("/")[2].partition(":")[0]

    def take(self, *keys: str) -> t.Any:
        parent = self.rest
        for key in keys[:-1]:
            parent = parent.get(key) or {}
        return parent.pop(keys[-1], None)

    def put(self, key: str, name: str, value: t.Any) -> None:
        self.entry.setdefault(key, {})[name] = value

    def refusal(self, key: str, cause: str, advice: str, value: str = "") -> Failure:
        """``value`` is the text below the ``key`` that is the cause. The message does not quote it."""
        line = self.lines.get(f"{key} {value}") or self.lines.get(key) or self.lines.get("")
        place = f"The service {self.name}{f', in line {line},' if line else ''}"
        if odd := next((each for each in value if not (each.isascii() and each.isprintable())), ""):
            advice = f"It has {character_name(odd)}. {advice}"
        return Failure(printable(f"{place} {cause}."), advice)

    def hinder(self, obstacle: str) -> None:
        self.obstacle = self.obstacle or obstacle

    def note(self, text: str) -> None:
        if text not in self.noted:
            self.noted.add(text)
            self.notes.append(text)

    def remark(self, text: str) -> None:
        self.note(Remark(text))


@dataclasses.dataclass
class Stack:
    """``sections`` has the volumes, secrets and configs at the top of the file, and ``values`` the variables."""

    file: pathlib.Path
    services: list[Service]
    sections: dict[str, t.Any]
    values: dict[str, str]
    secret_values: SecretValues
    notes: list[str]
    # The ports of the edge that a service has got.
    opened: set[int] = dataclasses.field(default_factory=set)
    # The name of each volume by its source.
    volumes: dict[str, str] = dataclasses.field(default_factory=dict)
    # By a directory of the host, the applications that may write to it, each with its path.
    writable_binds: dict[pathlib.Path, list[tuple[Service, str]]] = dataclasses.field(default_factory=dict)
    # The service that answers to each host name. Of several, that is the first in the file.
    hosts: dict[str, Service] = dataclasses.field(default_factory=dict)
    # The public host that takes the place of each name of the developer's machine in a route.
    renamed_hosts: dict[str, str] = dataclasses.field(default_factory=dict)
    # The lines of source code that name a service or this machine, by the directory of a build and by file.
    source_lines: dict[pathlib.Path, dict[pathlib.Path, str]] = dataclasses.field(default_factory=dict)
    # The settings that the source code fixes, by the directory of a build.
    fixed_settings: dict[pathlib.Path, list[str]] = dataclasses.field(default_factory=dict)
    # What each build's Dockerfile tells of its image, and whether each mounted directory has code.
    images: dict[str, Stage] = dataclasses.field(default_factory=dict)
    code: dict[pathlib.Path, bool] = dataclasses.field(default_factory=dict)
    # The files that were merged into the first.
    later: tuple[pathlib.Path, ...] = ()
    # The keys at the top of the file, the variables of its .env, and those that ${NAME} has used.
    keys: tuple[str, ...] = ()
    defined: tuple[str, ...] = ()
    interpolated: frozenset[str] = frozenset()
    # The variables of the inventory that have to be true.
    switches: list[str] = dataclasses.field(default_factory=list)

    @property
    def directory(self) -> pathlib.Path:
        return self.file.parent

    def add(self, service: Service) -> None:
        service.position = len(self.services)
        self.services.append(service)
        for name in service.host_names:
            self.hosts.setdefault(name, service)

    def add_host_name(self, name: str, service: Service) -> None:
        service.host_names.add(name)
        self.hosts[name] = min(self.hosts.get(name, service), service, key=lambda each: each.position)

    @property
    def apps(self) -> list[Service]:
        return [service for service in self.services if service.app]

    def named(self, host: str) -> Service | None:
        return self.hosts.get(host.lower())

    def published_at(self, port: int) -> Service | None:
        return next((each for each in self.services if port in [own.outer for own in each.published]), None)

    def calls_to(self, service: Service) -> list[Call]:
        """In the order of the callers in the file."""
        return [call for caller, call in sorted(service.called, key=lambda each: each[0].position) if caller.app]

    def is_secret(self, name: str, value: str) -> bool:
        return variables.looks_secret(name, value) or self.secret_values.occur_in(value)


@dataclasses.dataclass(frozen=True)
class Target:
    """The inventory. ``offered`` are its data services, and ``at_root`` is the application that has the route /.

    ``edge_ports`` are taken on the hosts of the edge, and ``exposed`` asks a registry for the ports of an image.
    """

    root: pathlib.Path
    hosts: str
    offered: t.Container[str]
    reserved: t.Container[str]
    at_root: str = ""
    edge_ports: t.Collection[int] = ()
    exposed: t.Callable[[str], t.Sequence[int]] | None = None


class Choices(t.NamedTuple):
    """The options of the command. All but ``profiles`` name services."""

    skip: t.Collection[str] = ()
    profiles: t.Collection[str] = ()
    keep: t.Collection[str] = ()
    to_platform: t.Collection[str] = ()


def listed(value: t.Any) -> list[t.Any]:
    return value if isinstance(value, list) else [value] if value else []


def mapping(value: t.Any) -> dict[str, t.Any]:
    """From a dictionary, or a list of NAME=value and NAME."""
    if isinstance(value, dict):
        return value
    pairs = [item.partition("=") for item in listed(value)]
    return {name: text if equals else None for name, equals, text in pairs}


def target_of(key: str, given: t.Any) -> str:
    """Returns the container's path or port in an item of volumes, tmpfs, ports or expose."""
    if isinstance(given, dict):
        return f"{given.get('target')}{'/udp' if given.get('protocol') == 'udp' else ''}"
    parts = re.split(r"(?<!^[A-Z]):", str(given))
    return parts[-1] if key in ("ports", "expose") else parts[key == "volumes" and len(parts) > 1]


def is_true(value: str | None) -> bool:
    return (value or "").lower() in ("true", "yes", "on", "y")


@contextlib.contextmanager
def reading(service: str, part: str, lines: t.Mapping[str, int] | None = None) -> t.Iterator[None]:
    """The file is not checked against Compose's schema, so any value may have another form than a step expects.

    ``part`` names keys of the service, and ``lines`` is as in Service.
    """
    try:
        yield
    except (AttributeError, LookupError, TypeError, ValueError):
        lines = lines or {}
        numbers = sorted({lines[key] for key in re.findall(r"\w+", part) if key in lines} or {lines.get("", 0)})
        place = f", in line {' or '.join(map(str, numbers))}," if any(numbers) else ""
        cause = f"The {part} of the service {printable(service)}{place} cannot be read."
        advice = "A value is missing, or has the wrong form, such as a list in place of a text. Check the indentation."
        raise Failure(cause, advice) from None
