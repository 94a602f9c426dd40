# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides what becomes of each service, runs the steps that translate it, and notes what they have left."""

from __future__ import annotations

import copy
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import container, environment, mounts, network, stores
from corrente.compose.model import Service, Stack, Target, listed, reading
from corrente.errors import Failure
from corrente.user_text import printable

# Each runs for all services before the next: a variable may name another service's port.
STEPS = {
    "image or build": container.image,
    "command or entrypoint": container.command,
    "ports, labels or health check": network.ports,
    "limits": container.limits,
    "user or capabilities": container.confinement,
    "volumes": mounts.volumes,
    "secrets or configs": mounts.secrets_and_configs,
    "environment": environment.environment,
}
ONLY_HTTP = "applications reach each other only by HTTP. Run it outside the platform"
LEFT_OUT = {
    "traefik|nginx-proxy|acme-companion|certbot": "the edge has the routes and certificates",
    "watchtower|autoheal": "the platform updates and restarts containers",
    "mc": "`uses` creates the buckets",
    "mysql(-server)?|mariadb|azure-sql-edge|rabbitmq|memcached|(cp-)?(kafka|zookeeper)|redpanda|nats|cassandra|pgbouncer"
    "|timescaledb(-ha)?|redis-stack(-server)?|redismod": ONLY_HTTP,
}
NOT_NEEDED = re.compile(r"(restart|container_name|networks|logging|pull_policy|cap_drop|healthcheck|x-[^.]*)(\.|$)")
DEFAULTS = (
    "An image's root becomes user 10100, with 512 MiB and one CPU at most, unless user, memory_mib or cpus is set."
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


def reason_to_leave_out(service: Service, skipped: t.Container[str], profiles: t.Collection[str]) -> str:
    own = listed(service.take("profiles"))
    if service.name in skipped:
        return "--skip names it"
    if own and not set(own) & set(profiles):
        return f"it needs --profile {own[0]}"
    return next((reason for images, reason in LEFT_OUT.items() if re.fullmatch(images, service.product)), "")


def as_before_deploy(service: Service, stack: Stack) -> None:
    """A service that runs once before others of the same image, as a migration does."""

    def program(each: Service) -> list[t.Any]:
        return [each.image, each.rest.get("build"), each.rest.get("entrypoint")]

    waiting = [other for other in waiting_for(service, stack) if other.app]
    fitting = [other for other in waiting if program(other) == program(service) and "before_deploy" not in other.entry]
    if not fitting or not service.rest.get("command"):
        service.note("Left out: it runs once. Put its command into before_deploy of an application.")
        return
    first = fitting[0]
    first.entry["before_deploy"] = container.words_of(service.rest["command"], "before_deploy", first, stack)
    for other in waiting:
        if other is not first:
            other.entry["order"] = 1
    service.note(f"Its command is before_deploy of {first.app}, and runs with the variables and mounts of that.")


def leaves(value: t.Any, place: str = "") -> t.Iterator[str]:
    if isinstance(value, dict) and not place.startswith("networks"):
        for key, item in value.items():
            yield from leaves(item, f"{place}.{key}" if place else key)
    else:
        yield place


def note_rest(service: Service) -> None:
    if service.rest.get("restart") == "no":
        service.note("The platform restarts it when it ends. If it runs once, use before_deploy or schedule.")
    rest = list(leaves(service.rest))
    if unknown := [key for key in rest if not NOT_NEEDED.match(key)]:
        service.note(f"Not translated: {', '.join(unknown)}.")
    if needless := [key for key in rest if NOT_NEEDED.match(key)]:
        service.note(f"Left to the platform: {', '.join(needless)}.")


def finish_store(store: Service, stack: Stack, target: Target) -> None:
    users = [service for service in stack.apps if service.used.get(store.kind) is store]
    if users:
        stores.complete(store, users, sum(other.kind == store.kind for other in stack.services) > 1)
    else:
        store.note(f"No application uses it. To use it, add {store.kind} to uses, and ${{{store.kind}.url}} to env.")
    if users and store.kind not in target.offered:
        group = stores.KINDS[store.kind].group
        store.note(
            f"The inventory lacks it. Before you deploy, add the group {group} to hosts.yml, or use a managed one."
        )
    rest = ", ".join([f"the version of {store.image}", *store.environment, *store.rest])
    store.note(f"Its data and initialisation scripts are not copied. Not translated: {rest}.")


def check(service: Service) -> None:
    """Routes may have templates, and what has `build` has no image yet."""
    keys = set(spec.KEYS) - {"routes", *(["image"] if "build" in service.entry else [])}
    for problem in spec.parse(service.app, service.entry, keys)[1]:
        cause = printable(f"The service {service.name} cannot be imported: {problem.key or 'it'} {problem.problem}.")
        raise Failure(cause, f"Accepted is {problem.accepted}. Change it, or leave it out with --skip.")


def classify(stack: Stack, target: Target, skipped: t.Collection[str], profiles: t.Collection[str]) -> list[Service]:
    """Names the applications and data services, and returns the services that run once."""
    names, once = [service.name for service in stack.services], []
    for name in set(skipped) - set(names):
        raise Failure(f"There is no service {name!r}.", printable(f"Accepted for --skip is one of {', '.join(names)}."))
    for service in stack.services:
        if reason := reason_to_leave_out(service, skipped, profiles):
            service.note(f"Left out: {reason}.")
        elif waiting_for(service, stack):
            once.append(service)
        elif kind := stores.kind_of(service):
            service.kind = kind
        else:
            service.app = app_name(service.name, target.reserved)
    owners: dict[str, Service] = {}
    for service in stack.apps:
        if (twin := owners.setdefault(service.app.replace("-", "_"), service)) is not service:
            raise Failure(f"The services {twin.name!r} and {service.name!r} would get one name.", "Rename one of them.")
    return once


def translate(stack: Stack, target: Target, skipped: t.Collection[str] = (), profiles: t.Collection[str] = ()) -> None:
    """Fills in the services' entries and notes."""
    once = classify(stack, target, skipped, profiles)
    builds = {
        service.image: service.rest["build"] for service in stack.apps if service.image and service.rest.get("build")
    }
    for service in [*stack.apps, *once]:
        # No registry has an image that another service builds.
        if service.image in builds:
            service.rest.setdefault("build", copy.deepcopy(builds[service.image]))
    for service in once:
        with reading(service.name, "command"):
            as_before_deploy(service, stack)
    for part, step in STEPS.items():
        for service in stack.apps:
            with reading(service.name, part):
                step(service, stack, target)
    network.choose_routes(stack, target)
    for store in stack.services:
        if store.kind:
            finish_store(store, stack, target)
    for service in stack.apps:
        service.entry = {key: service.entry[key] for key in spec.KEYS if key in service.entry}
        note_rest(service)
        check(service)
    stack.notes.append(DEFAULTS)
