# SPDX-License-Identifier: GPL-3.0-or-later
"""Runs the steps that translate each service, and notes what they have left."""

from __future__ import annotations

import copy
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from corrente.compose import (
    apoc,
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
)
from corrente.compose.accounting import leaves
from corrente.compose.model import Choices, Remark, Service, Stack, Target, reading

Step = t.Callable[[Service, Stack, Target], None]
# Each runs for all services before the next: a port may be known only from the service that calls it.
BEFORE_ROUTES: dict[str, Step] = {
    "image or build": container.image,
    "command or entrypoint": container.command,
    "limits": container.limits,
    "user or capabilities": container.confinement,
    "volumes": mounts.find_writable_binds,
    "volumes or tmpfs": mounts.volumes,
    "secrets or configs": mounts.secrets_and_configs,
    "environment or source code": links.collect_all,
    "build": source_code.predict,
    "volumes or working_dir": source_code.note_mounts,
}
AFTER_ROUTES: dict[str, Step] = {
    "environment": environment.environment,
    "build arguments": build_variables.arguments,
    "files": local_addresses.note_texts,
    "settings of TLS": proxies.note_own_tls,
    "links or networks": links.connect,
    "host names": links.aliases,
    "volumes": source_code.note_volumes,
    "command or environment": development.note_debugging,
}
NOT_NEEDED = re.compile(
    r"(restart|container_name|networks|logging|pull_policy|cap_drop|healthcheck|x-[^.]*|tty|stdin_open|develop"
    r"|deploy\.restart_policy)(\.|$)"
)
# Where the keys of an entry come from.
COMPOSE_KEYS = {
    "port": "ports",
    "tcp_ports": "ports",
    "env": "environment",
    "memory_mib": "memory limit",
    "stop_seconds": "stop_grace_period",
    "capabilities": "cap_add",
    "writable": "tmpfs",
    "health": "healthcheck",
    "health_command": "healthcheck",
}
DEFAULTS = (
    "Each container has 512 MiB and one CPU at most, unless memory_mib or cpus is set.",
    "With allow_root an image runs as its own user, as in Compose. Remove it where the image needs no root.",
)


def note_rest(service: Service) -> None:
    if service.rest.get("restart") == "no" and not service.entry.get("once"):
        service.note("The platform restarts it when it ends. If it runs once, add `once: true`.")
    rest = list(leaves(service.rest))
    if unknown := [key for key in rest if not NOT_NEEDED.match(key)]:
        service.note(f"Not translated: {', '.join(unknown)}.")
    if needless := [key for key in rest if NOT_NEEDED.match(key)]:
        service.remark(f"Left to the platform: {', '.join(needless)}.")


def finish_store(store: Service, stack: Stack, target: Target) -> None:
    users = [service for service in stack.apps if service.used.get(store.kind) is store]
    if users:
        stores.complete(store, users, sum(other.kind == store.kind for other in stack.services) > 1)
    else:
        store.note(f"No application uses it. To use it, add {store.kind} to uses, and ${{{store.kind}.url}} to env.")
    # The platform's Redis has that name too, and its proxy logs in.
    is_default = store.kind == "redis" and store.host_names & {"redis"} and "requirepass" not in str(store.rest)
    if not stack.apps or not (store.is_addressed or is_default):
        store.hinder("no variable has its address")
    if len(store.logins) > 1:
        names = ", ".join(user.app for user in users)
        store.note(f"The file has several database users. Now each of {names} owns its database. Or use --keep.")
    if users and store.kind not in target.offered:
        group = stores.KINDS[store.kind].group
        store.note(
            f"The inventory lacks it. Before you deploy, add the group {group} to hosts.yml, or use a managed one."
        )
    replaced = apoc.variables_of(store)
    if replaced and apoc.SETTING not in stack.switches:
        stack.switches.append(apoc.SETTING)
    variables = [name for name in store.environment if name not in replaced]
    rest = ", ".join([f"the version of {store.base}", *variables, *store.rest])
    store.remark(f"Its data and initialisation scripts are not copied. Not translated: {rest}.")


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
    for service in stack.services:
        with reading(service.name, "ports", service.lines):
            network.read_published(service)
    kinds.classify(stack, target, choices)
    run(BEFORE_ROUTES, stack, target)
    exposure.choose_own(stack)
    run({"ports, labels or health check": network.ports}, stack, target)
    mounts.choose_owners(stack)
    routes.choose_routes(stack, target)
    run(AFTER_ROUTES, stack, target)
    servers = [each for each in stack.apps if recipes.recipe_of(each) or each.obstacle]
    links.connect_unnamed(servers, stack)
    links.connect_siblings(stack)
    links.connect_unused(servers, stack)
    links.set_orders(stack)
    run({"volumes or command": recipes.apply}, stack, target)
    development.note_keys(stack, target)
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
        note_rest(service)
        check(service)
    stack.notes += map(Remark, DEFAULTS)
    return stack
