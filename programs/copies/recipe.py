# SPDX-License-Identifier: GPL-3.0-or-later
"""What the controller says about an application, and what its host says about the running release."""

from __future__ import annotations

import copy
import dataclasses
import hashlib
import hmac
import json
import math
import re
import typing as t

from ..backup_base.settings import Failure, Json, Settings
from ..volumes.client import Agent

# Stands for a secret that each copy makes for itself.
PLACEHOLDER = re.compile(r"@@copy:([\w.-]+)@@")
PASSWORD = "password"
SECRET_VARIABLES = "secrets/shared/env"


class Store(t.TypedDict):
    service: str
    driver: str
    username: str
    options: Json


class Running(t.NamedTuple):
    """The release in production. `secrets` has only the names of variables."""

    image: str
    command: list[str]
    user: str
    environment: dict[str, str]
    secrets: list[str]
    since: float


@dataclasses.dataclass(frozen=True)
class Recipe:
    """Made by plugin_utils/_copies/recipe.py. Commands and `service` are written as in a Compose file."""

    app: str
    root: str
    kind: str
    stops_first: bool
    port: int
    host: str
    health: str
    requests: list[Json]
    service: Json = dataclasses.field(repr=False)
    files: dict[str, str] = dataclasses.field(repr=False)
    # Variables whose values in production a copy must not get.
    replaced: list[str]
    before_deploy: list[str]
    mask: list[str]
    command_seconds: int
    memory_mib: int
    stores: list[Store]
    # The path in the container, by APPLICATION/VOLUME.
    volumes: dict[str, str]
    # Ports by host name, and the ports of the platform by address.
    outgoing: dict[str, list[int]]
    closed: dict[str, list[int]]
    proxy_image: str
    notes: list[str]
    # Its host names, and the applications that start before it. `stores` has theirs too.
    names: list[str] = dataclasses.field(default_factory=list)
    companions: list[Recipe] = dataclasses.field(default_factory=list)
    start_seconds: int = 900
    # The applications that start after it in a preview, and the `image` and `configuration` of their router.
    frontends: list[Recipe] = dataclasses.field(default_factory=list)
    router: Json = dataclasses.field(default_factory=dict)

    @property
    def all_volumes(self) -> set[str]:
        return {volume for each in (self, *self.companions) for volume in each.volumes}

    @property
    def image(self) -> str:
        return str(self.service["image"])

    @property
    def fingerprint(self) -> str:
        return hashlib.sha256(json.dumps(dataclasses.asdict(self), sort_keys=True).encode()).hexdigest()


def read(given: Json) -> Recipe:
    try:
        others = {key: [read(each) for each in given.get(key, ())] for key in ("companions", "frontends")}
        return Recipe(**{**given, **others})
    except TypeError:
        raise Failure("VERSION", "The backup host has another version. Run playbooks/backup_host.yml.") from None


def secret_of(seed: str, name: str) -> str:
    return hmac.new(seed.encode(), name.encode(), "sha256").hexdigest()


def with_secrets(text: str, seed: str) -> str:
    return PLACEHOLDER.sub(lambda match: secret_of(seed, match[1]), text)


def with_requests(recipe: Recipe, seed: str) -> Recipe:
    """The paths by which a copy is checked get the tokens that this copy has."""
    requests = [{**request, "path": with_secrets(request["path"], seed)} for request in recipe.requests]
    return dataclasses.replace(recipe, health=with_secrets(recipe.health, seed), requests=requests)


def as_running(recipe: Recipe, running: Running, written: float = math.inf) -> Recipe:
    """The recipe with the image, the command and the variables of the running release.

    A recipe that was ``written`` before that release cannot tell which of its words and variables are secret.
    """
    service, files = copy.deepcopy(recipe.service), dict(recipe.files)
    service.update(image=running.image, user=running.user)
    if running.since <= written:
        environment = {name: value for name, value in service["environment"].items() if name in recipe.replaced}
        for name, value in running.environment.items():
            if name not in recipe.replaced and f"{SECRET_VARIABLES}/{name}" not in files:
                environment[name] = value.replace("$", "$$")
        service["environment"] = environment
        # The running command probably has the secret that was taken out of this one.
        if not any(map(PLACEHOLDER.search, service["command"])):
            service["command"] = [word.replace("$", "$$") for word in running.command]
    for name in running.secrets:
        if name not in service["environment"]:
            files.setdefault(f"{SECRET_VARIABLES}/{name}", f"@@copy:secret.{name}@@")
    return dataclasses.replace(recipe, service=service, files=files)


def ask_hosts(settings: Settings, app: str, do: str, **arguments: object) -> Json:
    """Returns the first answer of a host that runs the application. Raises Failure if one that might gives none."""
    config, silent = settings.tiers.get("volumes", {}), []
    app = next((stored_as for stored_as, name in config.get("members", {}).items() if name == app), app)
    for host in config.get("apps", {}).get(app, ()):
        try:
            if found := Agent.of(config, settings.ca_file, host).ask(do, app=app, **arguments):
                return found
        except Failure as failure:
            silent.append(failure)
    if silent:
        raise silent[0]
    return {}


def running_release(settings: Settings, app: str) -> Running | None:
    """None if no host runs the application. Raises Failure if a host that might does not answer."""
    found = ask_hosts(settings, app, "release")
    return Running(**found) if found else None
