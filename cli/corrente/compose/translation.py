# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the steps that translate each service, and notes what they have left."""

from __future__ import annotations

import copy
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import (
    build_variables,
    container,
    development,
    environment,
    exposure,
    kinds,
    links,
    local_addresses,
    mounts,
    network,
    proxies,
    recipes,
    routes,
    source_code,
    stores,
    ways_in,
)
from corrente.compose.accounting import BECOMES, leaves
from corrente.compose.model import Choices, Service, Stack, Target, Urgent, reading

Step = t.Callable[[Service, Stack, Target], None]
# Each runs for all services before the next: a port may be known only from the service that calls it.
BEFORE_ROUTES: dict[str, Step] = {
    "image or build": container.image,
    "command or entrypoint": container.command,
    "limits": container.limits,
    "user or capabilities": container.confinement,
    "volumes or tmpfs": mounts.volumes,
    "secrets or configs": mounts.secrets_and_configs,
    "build": source_code.predict,
    "environment or source code": links.collect_all,
    "labels": routes.read_sites,
    "volumes or working_dir": source_code.note_mounts,
}
AFTER_ROUTES: dict[str, Step] = {
    "sites": proxies.route_host_names,
    "environment": environment.environment,
    "build arguments": build_variables.arguments,
    "files": local_addresses.note_texts,
    "settings of TLS": proxies.note_own_tls,
    "headers": proxies.pass_scheme_on,
    "links or networks": links.connect,
    "host names": links.aliases,
    "volumes": source_code.note_volumes,
    "command or environment": development.note_debugging,
}
NOT_NEEDED = re.compile(
    r"(restart|container_name|networks|logging|pull_policy|cap_drop|healthcheck|x-[^.]*|tty|stdin_open|develop|labels"
    r"|deploy\.(restart_policy|mode|update_config|resources\.reservations\.(cpus|memory)))(\.|$)"
)
# Where the keys of an entry come from.
COMPOSE_KEYS = {own: key.partition(".")[0] for key, owns in BECOMES.items() for own in owns}


def note_rest(service: Service) -> None:
    if service.rest.get("restart") == "no" and not service.entry.get("once"):
        service.note("The platform restarts it when it ends. If it runs once, add `once: true`.")
    if service.rest.get("security_opt") == ["no-new-privileges:true"]:
        service.take("security_opt")
    if unknown := [key for key in leaves(service.rest) if not NOT_NEEDED.match(key)]:
        service.note(f"Not translated: {', '.join(unknown)}.")


def finish_store(store: Service, stack: Stack, target: Target) -> None:
    users = [service for service in stack.apps if service.used.get(store.kind) is store]
    if users:
        twins = [other for other in stack.services if other.kind == store.kind]
        stores.complete(store, users, len(twins) > 1)
        if store.kind in stores.COMMON:
            others = set(target.users.get(store.kind, ())) - {service.app for service in stack.apps}
            stores.keep_apart(store, users, twins, sorted(others))
    else:
        store.hinder("no variable of an application has its address")
    if len(store.logins) > 1 or len(store.numbers) > 1:
        store.hinder("its clients name several users or numbered databases, and each application gets one")
    stores.note_version(store, target.versions.get(store.kind, stores.KINDS[store.kind].version))
    if users and store.kind not in target.offered:
        group = stores.KINDS[store.kind].group
        store.note(Urgent(f"The inventory lacks it. Add the group {group} to hosts.yml, or use a managed one."))


def check(service: Service) -> None:
    """Routes may have templates, and what has `build` has no image yet."""
    keys = set(spec.KEYS) - {"routes", *(["image"] if "build" in service.entry else [])}
    for problem in spec.parse(service.app, service.entry, keys)[1]:
        key = COMPOSE_KEYS.get(own := problem.key.partition(".")[0], own)
        origin = f", which comes from its {key}," if key != own else ""
        cause = f"cannot be imported: {problem.key or 'it'}{origin} {problem.problem}"
        raise service.refusal(key, cause, f"Accepted is {problem.accepted}. Change it, or leave it out with --skip.")


def run(steps: t.Mapping[str, Step], stack: Stack, target: Target) -> None:
    for part, step in steps.items():
        for service in stack.apps:
            with reading(service.name, part, service.lines):
                step(service, stack, target)


def attempt(stack: Stack, target: Target, choices: Choices) -> None:
    kinds.classify(stack, target, choices)
    run(BEFORE_ROUTES, stack, target)
    exposure.choose_own(stack)
    run({"ports, labels or health check": network.ports}, stack, target)
    mounts.choose_owners(stack)
    routes.choose_routes(stack, target)
    run(AFTER_ROUTES, stack, target)
    links.connect_unnamed(stack)
    links.set_orders(stack)
    run({"volumes": recipes.apply, "command": recipes.limit_containers}, stack, target)
    run({"volumes": recipes.keep_directories}, stack, target)
    development.withhold_keys(stack, target)
    ways_in.note_all(stack, target)
    for store in stack.services:
        if store.kind:
            finish_store(store, stack, target)


def translate(original: Stack, target: Target, choices: Choices) -> Stack:
    """A copy with entries and notes. It begins again if a server's clients cannot do with the platform's."""
    obstacles: dict[str, str] = {}
    while True:
        stack = copy.deepcopy(original)
        for service in stack.services:
            service.obstacle = obstacles.get(service.name, "")
        attempt(stack, target, choices)
        found = {each.name: each.obstacle for each in stack.services if each.obstacle}
        if found == obstacles:
            break
        obstacles = found
    for service in stack.apps:
        service.entry = {key: service.entry[key] for key in spec.KEYS if key in service.entry}
        if service.entry.get("build", {}).keys() == {"context"}:
            service.entry["build"] = service.entry["build"]["context"]
        container.quote_commands(service)
        note_rest(service)
        check(service)
    return stack
