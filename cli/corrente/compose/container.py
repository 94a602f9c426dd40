# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates what a service runs: its image, command, limits and confinement."""

from __future__ import annotations

import contextlib
import math
import os
import re
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.sizes import MIB, in_bytes
from corrente.compose import links
from corrente.compose.model import Service, Stack, Target, is_true, listed, mapping
from corrente.errors import Failure
from corrente.user_text import read_text
from corrente.variables import SECRET_NAME, Secret

DURATION = re.compile(r"([\d.]+)(us|ms|s|m|h)")
SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
OPTION_WITH_VALUE = re.compile(r"(--[\w-]+)\s+['\"]?[^\s$'\"-]")


def declared_text(section: str, name: str, stack: Stack) -> Secret | None:
    """The content of a secret or a config."""
    declared = stack.sections[section][name] or {}
    if declared.get("file"):
        return Secret(read_text(stack.directory / declared["file"]))
    content = declared.get("content", stack.values.get(declared.get("environment", "")))
    return None if content is None else Secret(content)


def image(service: Service, stack: Stack, target: Target) -> None:
    if isinstance(service.rest.get("build"), str):
        service.rest["build"] = {"context": service.rest["build"]}
    if service.rest.get("build") is None:
        service.entry.update(image=service.image or None, hosts=target.hosts)
        return
    context = service.take("build", "context") or "."
    if re.match(r"\w+://|git@", context):
        context = service.app
        service.note(f"It is built from a URL. Clone that into {context}/ beside the Compose file.")
    build: dict[str, t.Any] = {"context": os.path.relpath(stack.directory / context, target.root)}
    for key in ("dockerfile", "target"):
        if value := service.take("build", key):
            build[key] = value
    for name, given in mapping(service.take("build", "args")).items():
        value = stack.values.get(name) if given is None else given
        if value is None:
            service.note(f"The build argument {name} has no value, and is left out.")
        elif stack.is_secret(name, value):
            service.note(
                f"The build argument {name} looks secret, and is left out: the image would keep it. Use build.secrets."
            )
        else:
            build.setdefault("args", {})[name] = value
    for given in listed(service.take("build", "secrets")):
        options = given if isinstance(given, dict) else {"source": given}
        content = None
        with contextlib.suppress(Failure):
            content = declared_text("secrets", options["source"], stack)
        if not (content and content.strip()):
            service.note(f"The build secret {options['source']} is missing or empty. Add it to build.secrets.")
        else:
            build.setdefault("secrets", {})[options.get("target") or options["source"]] = content
    if not (stack.directory / context / build.get("dockerfile", "Dockerfile")).is_file():
        service.note(f"There is no {build.get('dockerfile', 'Dockerfile')} in {build['context']}.")
    if service.image:
        service.note(f"The image is built and named by the platform, not {service.image}.")
    service.entry.update(build=build if len(build) > 1 else build["context"], hosts=target.hosts)


def words_of(given: t.Any, key: str, service: Service, stack: Stack) -> list[str]:
    words: list[str] = []
    for word in shlex.split(given) if isinstance(given, str) else given:
        options = OPTION_WITH_VALUE.findall(word)
        if words and re.fullmatch(r"--[\w-]+", words[-1]) and not word.startswith("-"):
            options.append(words[-1])
        if stack.is_secret("", word) or any(SECRET_NAME.search(option) for option in options):
            word = Secret(word)
            service.note(f"A word of {key} looks secret, and is encrypted. Plans and `ps` show it: use a variable.")
        words.append(word)
    links.collect(" ".join(words), key, service, stack)
    return words


def command(service: Service, stack: Stack, _target: Target) -> None:
    for key in ("entrypoint", "command"):
        if (given := service.take(key)) is not None:
            service.entry[key] = words_of(given, key, service, stack)


def limits(service: Service, _stack: Stack, _target: Target) -> None:
    entry = service.entry
    if memory := service.take("deploy", "resources", "limits", "memory") or service.take("mem_limit"):
        if (size := in_bytes(memory)) is None:
            raise ValueError(memory)
        entry["memory_mib"] = math.ceil(size / MIB)
    if cpus := service.take("deploy", "resources", "limits", "cpus") or service.take("cpus"):
        entry["cpus"] = float(cpus)
    if replicas := service.take("deploy", "replicas") or service.take("scale"):
        entry["replicas"] = int(replicas)
    if period := service.take("stop_grace_period"):
        if DURATION.sub("", period):
            raise ValueError(period)
        seconds = sum(float(number) * SECONDS[unit] for number, unit in DURATION.findall(period))
        entry["stop_seconds"] = max(1, math.ceil(seconds))


def confinement(service: Service, _stack: Stack, _target: Target) -> None:
    entry = service.entry
    if user := service.take("user"):
        entry["user"] = "root" if user in ("0", "0:0", "root:root") else user
    else:
        entry["allow_root"] = True
    if not is_true(service.take("read_only")):
        entry["read_only"] = False
    if capabilities := listed(service.take("cap_add")):
        entry["capabilities"] = [name.upper().removeprefix("CAP_") for name in capabilities]
