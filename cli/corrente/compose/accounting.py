# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists each key and variable of a Compose file as carried over, replaced or dropped. Pure.

It reads the entries, and not what the steps meant to do. Whatever it does not find there is dropped.
"""

from __future__ import annotations

import posixpath
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.image_files import is_below
from corrente import variables
from corrente.compose import apoc, environment
from corrente.compose.model import Service, Stack, listed, mapping, target_of

CARRIED, REPLACED, DROPPED = "Carried over", "Replaced", "Dropped"
PLATFORM = "the platform's own"
OF_THE_PLATFORM = re.compile(r"(restart|container_name|networks|logging|pull_policy|cap_drop)(\.|$)")
# The keys of an entry that a key of Compose may become.
BECOMES = {
    **{key: (key,) for key in ("image", "build", "command", "entrypoint", "user", "cpus")},
    **dict.fromkeys(("depends_on", "links"), ("uses", "order")),
    **dict.fromkeys(("deploy.resources.limits.memory", "mem_limit"), ("memory_mib",)),
    **dict.fromkeys(("deploy.replicas", "scale"), ("replicas",)),
    **dict.fromkeys(("secrets", "configs"), ("secret_files", "files")),
    "deploy.resources.limits.cpus": ("cpus",),
    "healthcheck.test": ("health", "health_command"),
    "stop_grace_period": ("stop_seconds",),
    "cap_add": ("capabilities",),
    "labels": ("routes",),
    "ports": ("port", "tcp_ports"),
    "environment": ("env",),
    "healthcheck.timeout": ("health_command_seconds",),
}
# Their items or effects are listed one by one.
LISTS, CONTAINERS = ("volumes", "tmpfs", "ports", "expose"), ("environment", "env_file", "profiles")


class Item(t.NamedTuple):
    """``name`` is a key such as deploy.replicas, an item such as `volumes /data`, or $NAME. It has no value."""

    service: str
    name: str
    fate: str
    by: str = ""


def leaves(value: t.Any, place: str = "") -> t.Iterator[str]:
    if place in ("labels", "build.args") and isinstance(value, list):
        value = mapping([item for item in value if isinstance(item, str)])
    if isinstance(value, dict) and place != "networks":
        for key, item in value.items():
            yield from leaves(item, f"{place}.{key}" if place else str(key))
    elif place:
        yield place


def fate_of_mount(path: str, service: Service) -> tuple[str, str]:
    entry, path = service.entry, posixpath.normpath(path)
    kept = [each if isinstance(each, str) else each["path"] for each in entry.get("volumes", {}).values()]
    if path in map(posixpath.normpath, [*kept, *entry.get("writable", ()), "/tmp"]):
        return CARRIED, ""
    if any(is_below(file, [path]) for file in entry.get("files", ())):
        return REPLACED, "files"
    return (REPLACED, "the image's files") if path in service.from_image else (DROPPED, "")


def fate_of_port(key: str, target: str, service: Service) -> tuple[str, str]:
    entry, first = service.entry, target.lower().removesuffix("/tcp").partition("-")[0]
    number = int(first) if first.isdecimal() and "/udp" not in target.lower() else 0
    if number not in (entry.get("port"), *entry.get("ports", ())):
        return DROPPED, ""
    if key == "expose" or number in entry.get("tcp_ports", {}).values():
        return CARRIED, ""
    return REPLACED, "a route" if number == entry.get("port") and entry.get("routes") else "a private port"


def fate_of_key(key: str, service: Service, rest: t.Container[str]) -> tuple[str, str]:
    entry, top = service.entry, key.partition(".")[0]
    if key in rest and not key.startswith("labels.traefik."):
        return (REPLACED, PLATFORM) if OF_THE_PLATFORM.match(key) else (DROPPED, "")
    if key in (*CONTAINERS, "read_only") or (key == "working_dir" and service.has_directory):
        return CARRIED, ""
    if key == "image" and "build" in entry:
        return REPLACED, "build"
    if top == "build" and (part := key.split(".", 2)[1:]) and part[0] in ("args", "secrets"):
        given = entry["build"].get(part[0], {}) if isinstance(entry.get("build"), dict) else {}
        return (CARRIED if given and set(part[1:]) <= set(given) else DROPPED), ""
    found = next((name for name in BECOMES.get(key) or BECOMES.get(top, ()) if name in entry), "")
    return (CARRIED, "") if found == top else (REPLACED, found) if found else (DROPPED, "")


def fate_of_variable(name: str, value: str, service: Service) -> tuple[str, str]:
    written = service.entry.get("env", {}).get(name, service.entry.get("secrets", {}).get(name))
    if written is None or name in service.withheld:
        return DROPPED, ""
    if name in service.rewritten:
        return REPLACED, PLATFORM
    return (CARRIED, "") if written in (value, variables.for_env(value)) else (REPLACED, "the public name")


def fate_without_entry(name: str, service: Service) -> tuple[str, str]:
    """Of a server that the platform replaces, or of a service that is left out."""
    top = re.split("[. ]", name)[0]
    if service.kind and name.removeprefix("$") in apoc.variables_of(service):
        return REPLACED, apoc.SETTING
    if service.kind:
        is_login = name.startswith("$") and (environment.role_of(name[1:])[1] or name == "$NEO4J_AUTH")
        is_replaced = (
            is_login or top in ("image", "build", "healthcheck", *LISTS, *CONTAINERS) or OF_THE_PLATFORM.match(top)
        )
        return (REPLACED, PLATFORM) if is_replaced else (DROPPED, "")
    return (REPLACED, service.replaced_by) if service.replaced_by else (DROPPED, "")


def items_of(given: Service, service: Service) -> t.Iterator[Item]:
    """``given`` is the service as it was read."""
    keys = {key: given.rest.get(key) or None for key in given.keys}
    rest, found = set(leaves(service.rest)), {}
    for key in leaves(keys):
        for item in listed(keys[key]) if key in LISTS else ():
            target = target_of(key, item)
            is_port = key in ("ports", "expose")
            found[f"{key} {target}"] = fate_of_port(key, target, service) if is_port else fate_of_mount(target, service)
        if key not in LISTS or not keys[key]:
            found[key] = fate_of_key(key, service, rest)
    found.update({f"${name}": (DROPPED, "") for name in given.unset})
    found.update({f"${name}": fate_of_variable(name, value, service) for name, value in given.environment.items()})
    for name, fate in found.items():
        yield Item(service.name, name, *(fate if service.app else fate_without_entry(name, service)))


def account(original: Stack, stack: Stack) -> list[Item]:
    """Items without a service are the keys at the top of the file, and the variables of its .env."""
    found = [item for pair in zip(original.services, stack.services, strict=True) for item in items_of(*pair)]
    for key in original.keys:
        is_resolved = key in ("services", "volumes", "secrets", "configs") or key.startswith("x-")
        fate = (CARRIED, "") if is_resolved else (REPLACED, PLATFORM) if key in ("name", "networks") else (DROPPED, "")
        found.append(Item("", key, *fate))
    given = {name for service in stack.apps for name in service.environment}
    for name in original.defined:
        found.append(Item("", f"${name}", CARRIED if name in original.interpolated or name in given else DROPPED))
    return found
