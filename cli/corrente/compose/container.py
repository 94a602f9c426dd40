# SPDX-License-Identifier: GPL-3.0-or-later
"""Translates what a service runs: its image, command, limits and confinement."""

from __future__ import annotations

import contextlib
import math
import os
import re
import shlex
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.words import doubt
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.sizes import MIB, in_bytes
from corrente.compose import links
from corrente.compose.model import Service, Stack, Target, Urgent, is_true, listed, mapping
from corrente.errors import Failure
from corrente.user_text import read_text
from corrente.variables import SECRET_NAME, Secret

DURATION = re.compile(r"([\d.]+)(us|ms|s|m|h)")
NUMBER = re.compile(r"\s*\+?(\d+\.?\d*|\.\d+)([eE]-?\d)?\s*")
SECONDS = {"us": 1e-6, "ms": 1e-3, "s": 1, "m": 60, "h": 3600}
OPTION_WITH_VALUE = re.compile(r"(--[\w-]+)(?:\s+|=)['\"]?[^\s$'\"-]")


def declaration(section: str, name: str, service: Service, stack: Stack) -> dict[str, t.Any]:
    """Of a secret or a config."""
    if name not in stack.sections[section]:
        cause = f"uses the {section.removesuffix('s')} {name}, which the file's top-level `{section}` lacks"
        advice = "Declare it there. If another Compose file has it, name both files."
        raise service.refusal(section, cause, advice, name)
    return stack.sections[section][name] or {}


def declared_text(declared: t.Mapping[str, t.Any], stack: Stack) -> Secret | None:
    """The content of a secret or a config."""
    if declared.get("file"):
        return Secret(read_text(stack.directory / declared["file"]))
    content = declared.get("content", stack.values.get(declared.get("environment", "")))
    return None if content is None else Secret(content)


def image(service: Service, stack: Stack, target: Target) -> None:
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
        content, declared = None, declaration("secrets", options["source"], service, stack)
        with contextlib.suppress(Failure):
            content = declared_text(declared, stack)
        if not (content and content.strip()):
            service.note(f"The build secret {options['source']} is missing or empty. Add it to build.secrets.")
        else:
            build.setdefault("secrets", {})[options.get("target") or options["source"]] = content
    if not (stack.directory / context / build.get("dockerfile", "Dockerfile")).is_file():
        service.note(Urgent(f"There is no {build.get('dockerfile', 'Dockerfile')} in {build['context']}."))
    service.entry.update(build=build, hosts=target.hosts)


def words_of(given: t.Any, key: str, service: Service, stack: Stack) -> list[str]:
    words: list[str] = []
    try:
        split = shlex.split(given) if isinstance(given, str) else given
    except ValueError:
        raise service.refusal(key, f"has a quote in {key} that is not closed", "Close it.") from None
    for word in split:
        options = OPTION_WITH_VALUE.findall(word)
        if words and re.fullmatch(r"--[\w-]+", words[-1]) and not word.startswith("-"):
            options.append(words[-1])
        if stack.is_secret("", word) or any(SECRET_NAME.search(option) for option in options):
            word = Secret(word)
            service.note(f"A word of {key} looks secret, and is encrypted. Plans and `ps` show it: use a variable.")
        words.append(word)
    links.collect(" ".join(words), key, service, stack)
    service.texts[key] = " ".join(words)
    return words


def command(service: Service, stack: Stack, _target: Target) -> None:
    for key in ("entrypoint", "command"):
        if (given := service.take(key)) is not None:
            service.entry[key] = words_of(given, key, service, stack)


def quote_commands(service: Service) -> None:
    """Writes a command that looks like one for a shell as a text in single quotes. Compose ran no shell either."""
    entry = service.entry
    variables = {*entry.get("env", ()), *entry.get("secrets", ())}
    for key in spec.COMMANDS:
        given = entry.get(key)
        # pylint: disable-next=unidiomatic-typecheck
        if isinstance(given, list) and all(type(word) is str for word in given) and doubt(given, variables):
            entry[key] = shlex.join(given)


def limit_of(service: Service, name: str, short_key: str, read: t.Callable[[str], float | None]) -> float:
    """0 if it has none, as Compose has it. ``name`` is its key below deploy.resources.limits."""
    for keys in (("deploy", "resources", "limits", name), (short_key,)):
        if (given := service.take(*keys)) in (None, "", "-1"):
            continue
        if (amount := read(given)) is None:
            advice = "Accepted is a size such as 512m for memory, and a number such as 0.5 for cpus."
            raise service.refusal(keys[0], f"has limits with a {keys[-1]} that cannot be read", advice, str(given))
        if amount:
            return amount
    return 0


def seconds_of(service: Service, *keys: str) -> int:
    """Returns a duration, or 0 if the service does not state it."""
    if not (period := service.take(*keys)):
        return 0
    if DURATION.sub("", period) and period != "0":
        cause = f"has a {keys[-1]} that cannot be read"
        raise service.refusal(keys[0], cause, "Accepted is a time with units, such as 1m30s.", period)
    return max(1, math.ceil(sum(float(number) * SECONDS[unit] for number, unit in DURATION.findall(period))))


def limits(service: Service, _stack: Stack, _target: Target) -> None:
    entry = service.entry
    if size := limit_of(service, "memory", "mem_limit", in_bytes):
        entry["memory_mib"] = math.ceil(size / MIB)
    if cpus := limit_of(service, "cpus", "cpus", lambda text: float(text) if NUMBER.fullmatch(text) else None):
        entry["cpus"] = cpus
    if replicas := service.take("deploy", "replicas") or service.take("scale"):
        entry["replicas"] = int(replicas)
    if seconds := seconds_of(service, "stop_grace_period"):
        entry["stop_seconds"] = seconds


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
