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

Route = dict[str, t.Any]


class Remark(str):
    """A note that needs no person. Only the report has it."""


class WayIn(str):
    """A note on a port, a host name or a folder that visitors no longer reach. These come first."""


class Urgent(str):
    """A note without which the deployment fails, or data is lost. These come next."""


@dataclasses.dataclass
class Stage:
    """What a Dockerfile tells of an image. ``files`` has the name in the build's context by the path in the image."""

    directory: str = "/"
    files: dict[str, str] = dataclasses.field(default_factory=dict)


class Port(t.NamedTuple):
    """A TCP port of a container. ``outer`` is the host's, and 0 if the engine chooses it."""

    number: int
    outer: int = 0
    public: bool = False


class Mount(t.NamedTuple):
    kind: str
    source: str
    path: str
    read_only: bool = False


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
    ``sites`` are the routes by which a proxy has led to it, and ``logins_before`` their middlewares, by host.
    """

    name: str
    rest: dict[str, t.Any]
    image: str = ""
    base: str = ""
    instructions: list[tuple[str, str]] = dataclasses.field(default_factory=list)
    dockerfile: str = ""
    lines: dict[str, int] = dataclasses.field(default_factory=dict)
    texts: dict[str, str] = dataclasses.field(default_factory=dict)
    sites: list[Route] = dataclasses.field(default_factory=list)
    logins_before: dict[str, str] = dataclasses.field(default_factory=dict)
    # The lines of its source code that name a host or create a database, by file.
    code: dict[str, str] = dataclasses.field(default_factory=dict)
    is_off: bool = False
    is_client: bool = False
    is_needed: bool = False
    obstacle: str = ""
    published: list[Port] = dataclasses.field(default_factory=list)
    mounts: list[Mount] = dataclasses.field(default_factory=list)
    after: list[Service] = dataclasses.field(default_factory=list)
    buckets: list[str] = dataclasses.field(default_factory=list)
    rewritten: dict[str, str] = dataclasses.field(default_factory=dict)
    # The users and the numbered databases that its clients name.
    logins: set[str] = dataclasses.field(default_factory=set)
    numbers: set[str] = dataclasses.field(default_factory=set)
    calls: list[Call] = dataclasses.field(default_factory=list)
    called: list[tuple[Service, Call]] = dataclasses.field(default_factory=list)
    environment: dict[str, str] = dataclasses.field(default_factory=dict)
    depends_on: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    host_names: set[str] = dataclasses.field(default_factory=set)
    kind: str = ""
    app: str = ""
    used: dict[str, Service] = dataclasses.field(default_factory=dict)
    entry: dict[str, t.Any] = dataclasses.field(default_factory=dict)
    notes: dict[str, None] = dataclasses.field(default_factory=dict)
    # The ports that it publishes in an override file which is not imported.
    local_ports: list[int] = dataclasses.field(default_factory=list)
    # The keys that the file gives it, and its variables without a value.
    keys: tuple[str, ...] = ()
    unset: list[str] = dataclasses.field(default_factory=list)
    # Its secrets whose values are not imported.
    withheld: list[str] = dataclasses.field(default_factory=list)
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
        """Keeps a server as a service of its own. The note is seen only if --to-platform overrides that."""
        self.obstacle = self.obstacle or obstacle
        self.note(Urgent(f"The platform's {self.kind} replaces it, although {obstacle}."))

    def note(self, text: str) -> None:
        self.notes.setdefault(text)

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
    # The service that answers to each host name. Of several, that is the first in the file.
    hosts: dict[str, Service] = dataclasses.field(default_factory=dict)
    # The public host that takes the place of each name of the developer's machine in a route.
    renamed_hosts: dict[str, str] = dataclasses.field(default_factory=dict)
    # The files that were merged into the first, and those that have its variables.
    later: tuple[pathlib.Path, ...] = ()
    env_files: set[pathlib.Path] = dataclasses.field(default_factory=set)
    # The keys at the top of the file, the variables of its .env, and those that ${NAME} has used.
    keys: tuple[str, ...] = ()
    defined: tuple[str, ...] = ()
    interpolated: frozenset[str] = frozenset()

    @property
    def directory(self) -> pathlib.Path:
        return self.file.parent

    @property
    def apps(self) -> list[Service]:
        return [service for service in self.services if service.app]

    def named(self, host: str) -> Service | None:
        return self.hosts.get(host.lower())

    def published_at(self, port: int) -> Service | None:
        return next((each for each in self.services if port in [own.outer for own in each.published]), None)

    def is_secret(self, name: str, value: str) -> bool:
        return variables.looks_secret(name, value) or self.secret_values.occur_in(value)


@dataclasses.dataclass(frozen=True)
class Target:
    """The inventory. ``offered`` are its data services, and ``at_root`` is the application that has the route /.

    ``edge_ports`` are taken on the hosts of the edge, and ``exposed`` asks a registry for the ports of an image.
    ``versions`` are those that the inventory sets, and ``command`` words a command of corrente for it.
    ``users`` has the applications that use each data service, and ``one_host`` is a group of the first host alone.
    """

    root: pathlib.Path
    hosts: str
    offered: t.Container[str]
    reserved: t.Container[str]
    at_root: str = ""
    edge_ports: t.Collection[int] = ()
    exposed: t.Callable[[str], t.Sequence[int]] | None = None
    domain: str = "<domain>"
    host_count: int = 1
    versions: t.Mapping[str, str] = dataclasses.field(default_factory=dict)
    command: t.Callable[[str], str] = "`corrente {}`".format
    users: t.Mapping[str, t.Collection[str]] = dataclasses.field(default_factory=dict)
    one_host: str = "one_host"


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
