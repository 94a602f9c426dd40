# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what each service is: an application, a data service of the platform, or nothing."""

from __future__ import annotations

import copy
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import builds, container, customised, mounts, network, proxies, stores
from corrente.compose.builds import program_of
from corrente.compose.model import Choices, Service, Stack, Target, listed, reading
from corrente.errors import Failure
from corrente.text import printable

REPLACED = {
    "traefik|nginx-proxy|acme-companion|certbot": proxies.EDGE,
    "watchtower|autoheal": "the platform, which updates and restarts containers",
}
CLIENTS = re.compile(
    r"\b(psql|pg_(dump|dumpall|restore|isready)|createdb|(redis|valkey)-cli|mongo(sh|dump|restore|import)?|mc"
    r"|(mysql|mariadb)(-?dump|-?admin)?|rabbitmq(ctl|admin)|cypher-shell|clickhouse[- ]client|rpk|kafka-topics\S*) "
    r"|\b(sleep|crond?)\b|(backup|dump|seed|migrat|init)[\w-]*\.sh"
)
SERVERS = re.compile(
    r"entrypoint\.sh|(^|exec |[;&\n] *)postgres\b|-server\b|\b(mongod|mysqld|mariadbd)\b|\bserver |redpanda start|^-"
)


def app_name(name: str, taken: t.Container[str]) -> str:
    found = name if spec.NAME.fullmatch(name) else re.sub(r"[^a-z0-9]+", "-", name.lower())[:24].strip("-")
    if not found[:1].isalpha():
        found = f"app-{found}".rstrip("-")
    return f"{found}-app" if found in taken or found.endswith(("-b", "_b", "-job", "-once")) else found


def waiting_for(service: Service, stack: Stack) -> list[Service]:
    """The services that start when this one has ended."""
    ended = "service_completed_successfully"
    return [other for other in stack.services if other.depends_on.get(service.name, {}).get("condition") == ended]


def describe(service: Service, stack: Stack) -> None:
    # No registry has an image that another service builds.
    for other in stack.services:
        if service.image and other.image == service.image and other.rest.get("build"):
            service.rest.setdefault("build", copy.deepcopy(other.rest["build"]))
    service.dockerfile = builds.dockerfile_of(service.rest.get("build") or {}, stack.directory)
    service.instructions = builds.instructions(service)
    service.base = (
        next(iter(builds.arguments(service, "FROM")), "scratch") if service.rest.get("build") else service.image
    )
    program = program_of(service)
    service.is_client = bool(CLIENTS.search(f"{program} ") and not SERVERS.search(program))


def reason_to_leave_out(service: Service, stack: Stack, choices: Choices) -> str:
    own = listed(service.take("profiles"))
    profiles = choices.profiles or [name.strip() for name in stack.values.get("COMPOSE_PROFILES", "").split(",")]
    if service.name in choices.skip:
        return "--skip names it"
    if own and not {*own, "*"} & set(profiles):
        return f"it needs --profile {own[0]}"
    if "0" in (service.rest.get("scale"), (service.rest.get("deploy") or {}).get("replicas")):
        return "it has no replicas"
    return ""


def runs_once(service: Service, stack: Stack) -> bool:
    policy = ((service.rest.get("deploy") or {}).get("restart_policy") or {}).get("condition", "no")
    restarts = service.rest.get("restart", policy) in ("always", "unless-stopped", "any")
    is_named_so = re.search(r"(?i)(\b|_)(init|setup|migrat\w+|seed\w*|create\w*|configurator)(\b|_)", service.name)
    is_tool = service.is_client and (service.product == "mc" or stores.kind_of(service))
    sets_owners = service.product in ("busybox", "alpine") and re.search("ch(own|mod) ", program_of(service))
    lasts = re.search(r"while (true|:)|infinity|tail -f|cron|backup", program_of(service)) or service.published
    return bool(waiting_for(service, stack) or ((is_named_so or is_tool or sets_owners) and not restarts and not lasts))


def as_before_deploy(service: Service, stack: Stack) -> bool:
    """A service that runs once before others with its image, variables and mounts, as a migration does."""
    same = ("build", "entrypoint", "user", "working_dir")
    files = [(key, each) for key in ("secrets", "configs") for each in listed(service.rest.get(key))]

    def fits(other: Service) -> bool:
        is_same = all(other.rest.get(key) == service.rest.get(key) for key in same)
        has_mounts = set(service.mounts) <= set(other.mounts)
        has_mounts = has_mounts and all(each in listed(other.rest.get(key)) for key, each in files)
        has_variables = service.environment.items() <= other.environment.items()
        is_free = other.app and not other.entry.keys() & {"once", "before_deploy"}
        return bool(other.image == service.image and is_same and has_mounts and has_variables and is_free)

    first = next(filter(fits, waiting_for(service, stack)), None)
    if not first or not service.rest.get("command"):
        return False
    first.entry["before_deploy"] = container.words_of(service.rest["command"], "before_deploy", first, stack)
    first.depends_on = service.depends_on | first.depends_on
    for other in waiting_for(service, stack):
        other.after += [] if other is first else [first]
    service.replaced_by = f"before_deploy of {first.app}"
    return True


def as_buckets(service: Service, stack: Stack) -> bool:
    """MinIO's client, where it only sets up a server that the platform replaces."""
    servers = [each for each in stack.services if each.kind == "s3"]
    if not servers or not (service.product in ("mc", "minio") and service.is_client):
        return False
    program = re.sub(r"\$\{?(\w+)\}?", lambda match: service.environment.get(match[1], ""), program_of(service))
    servers[0].buckets += re.findall(r"\bmb +(?:-\S+ +)*[\"']?[\w-]+/([a-z0-9][a-z0-9.-]+)", program)
    service.replaced_by = "uses.s3.buckets"
    service.note("Left out: `uses` creates the buckets. They are private, whatever policy it has set.")
    return True


def check_choices(stack: Stack, choices: Choices) -> None:
    servers = [each.name for each in stack.services if stores.kind_of(each)]
    everyone = [each.name for each in stack.services]
    options = {"--skip": choices.skip, "--keep": choices.keep, "--to-platform": choices.to_platform}
    for option, given in options.items():
        names = everyone if option == "--skip" else servers
        for name in sorted(set(given) - set(names)):
            advice = f"Accepted for {option} is one of {', '.join(names) or 'the databases, and the file has none'}."
            raise Failure(f"There is no {'service' if option == '--skip' else 'database'} {name!r}.", printable(advice))
    for name in sorted(set(choices.keep) & set(choices.to_platform)):
        raise Failure(f"Both --keep and --to-platform name {name!r}.", "Remove one of them.")


def decide(service: Service, stack: Stack, target: Target, choices: Choices) -> None:
    if reason := reason_to_leave_out(service, stack, choices):
        service.reason, service.is_off = f"Left out: {reason}.", True
        return
    service.replaced_by = next((by for images, by in REPLACED.items() if re.fullmatch(images, service.product)), "")
    if service.replaced_by:
        return
    if runs_once(service, stack):
        service.entry["once"] = True
    elif (kind := stores.kind_of(service)) and not service.is_client:
        addition = customised.addition(service, stack)
        obstacle = "--keep names it" if service.name in choices.keep else addition or service.obstacle
        if not obstacle or service.name in choices.to_platform:
            service.kind = kind
            if addition:
                service.hinder(addition)
            return
        more = " Name its extensions in uses.postgresql.extensions then." if kind == "postgresql" else ""
        service.reason = f"It stays a service of its own, because {obstacle}."
        service.remark(f"For the platform's {kind} instead, import with --to-platform {service.name}.{more}")
    service.app = app_name(service.name, target.reserved)


def classify(stack: Stack, target: Target, choices: Choices) -> None:
    for service in stack.services:
        with reading(service.name, "volumes", service.lines):
            service.mounts = [mounts.mount_of(given, service) for given in listed(service.take("volumes"))]
        service.published = network.ports_of("ports", service)
        with reading(service.name, "build or command", service.lines):
            describe(service, stack)
    check_choices(stack, choices)
    for service in stack.services:
        with reading(service.name, "keys", service.lines):
            decide(service, stack, target, choices)
    for service in stack.services:
        if (service.app or service.name in choices.skip) and proxies.hand_over_routes(service, stack):
            service.app = ""
    for service in stack.apps:
        with reading(service.name, "command", service.lines):
            if as_buckets(service, stack) or (service.entry.get("once") and as_before_deploy(service, stack)):
                service.app, service.entry = "", {}
    owners: dict[str, Service] = {}
    for service in stack.apps:
        if (twin := owners.setdefault(service.app.replace("-", "_"), service)) is not service:
            raise Failure(f"The services {twin.name!r} and {service.name!r} would get one name.", "Rename one of them.")
