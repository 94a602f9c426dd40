# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads Compose files with their variables, env files and `extends`."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import yaml_faults
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import LOADER
from corrente import variables, yaml_tree
from corrente.compose.inheritance import MERGE_FIRST, Keys, Tags, Total, extended, merged
from corrente.compose.interpolation import Interpolation
from corrente.compose.model import Remark, Service, Stack, is_true, listed, mapping, reading
from corrente.compose.secret_values import SecretValues
from corrente.errors import Failure
from corrente.user_text import read_text, read_yaml_text

SECTIONS = ("volumes", "secrets", "configs")
MAX_SERVICES = 500
# The variables of an env file, by its path and whether it has the format raw.
EnvFiles = t.Callable[[pathlib.Path, bool], dict[str, str]]
Lines = dict[str, dict[str, int]]


def texts(value: t.Any) -> t.Any:
    """Scalars keep their spelling: PyYAML would read the ports 22:22 as a number."""
    if isinstance(value, dict):
        return {key: texts(item) for key, item in value.items()}
    if isinstance(value, list):
        return [texts(item) for item in value]
    return None if yaml_tree.is_null(value) else value.text


def service_lines(root: yaml_tree.Node) -> Lines:
    """The `lines` of each service."""
    found: Lines = {}
    services = root.pairs()["services"][1].pairs() if "services" in root.pairs() else {}
    for name, (first, keys) in services.items():
        lines = found[name] = {"": first.line}
        for key, (first, value) in keys.pairs().items():
            lines[key] = first.line
            for node in value.walk():
                if isinstance(node.event, yaml.ScalarEvent):
                    lines.setdefault(f"{key} {node.event.value}", node.line)
    return found


def tags_of(node: yaml_tree.Node, place: tuple[str, ...] = ()) -> Tags:
    node = node.target or node
    if node.event.tag in ("!reset", "!override"):
        return {place: node.event.tag}
    found: dict[tuple[str, ...], str] = {}
    for name, (_key, value) in node.pairs().items():
        found.update(tags_of(value, place if name == yaml_tree.MERGE else (*place, name)))
    return found


def document_of(path: pathlib.Path) -> tuple[dict[str, t.Any], yaml_tree.Node]:
    text = read_yaml_text(path)
    try:
        # It refuses a second document.
        yaml.compose(text, Loader=LOADER)
        root = yaml_tree.parse(text)
        document = texts(yaml_tree.meaning(root)) if root else None
    except (yaml.YAMLError, AttributeError, TypeError) as error:
        mark = getattr(error, "problem_mark", None)
        cause = f"{path} is not valid YAML{f' in line {mark.line + 1}' if mark else ''}."
        raise Failure(cause, yaml_faults.explained(error, text)) from None
    for node in root.walk() if root else ():
        place = f"line {node.line} of {path}"
        if node.is_mapping and len(node.pairs()) * 2 != len(node.children):
            last = {key for key, _value in node.pairs().values()}
            first = next(key for key in node.children[::2] if key not in last)
            advice = f"Remove the one in line {first.line}, or the later one."
            raise Failure(f"The dictionary that begins in {place} has a key twice.", advice)
    if isinstance(document, dict) and document.get("include"):
        raise Failure(f"{path} includes other files.", MERGE_FIRST)
    if not (root and isinstance(document, dict) and isinstance(document.setdefault("services", {}), dict)):
        raise Failure(f"{path} has no services.", "Accepted is a Compose file with the key `services`.")
    return document, root


def variables_in(interpolation: Interpolation, path: pathlib.Path, is_raw: bool) -> dict[str, str]:
    if not is_raw:
        return interpolation.env_file(read_text(path, comments=True), path.name)
    lines = [line.lstrip() for line in read_text(path).splitlines() if "=" in line]
    return mapping([line for line in lines if not line.startswith("#")])


def read_env_files(service: Service, stack: Stack, env_files: EnvFiles, total: Total) -> None:
    for item in listed(service.take("env_file")):
        options = item if isinstance(item, dict) else {"path": item}
        path = stack.directory / options["path"]
        if not path.exists() and not is_true(options.get("required", "true")):
            service.remark(f"The optional file {options['path']} does not exist.")
        else:
            found = env_files(path, options.get("format") == "raw")
            total.add(found, service.name)
            service.environment.update(found)
            stack.env_files.add(path)


def read_environment(service: Service, interpolation: Interpolation) -> set[str]:
    """Adds `environment` to the env files' variables. Returns the names whose values the Compose file does not show."""
    given, private = service.take("environment"), set(service.environment)
    if isinstance(given, list) and not all(isinstance(item, str) for item in given):
        advice = "Write `- NAME=value`, in quotes if it has a colon before a space."
        raise service.refusal("environment", "has an item of environment that is no text", advice)
    for name, value in mapping(given).items():
        if isinstance(value, (dict, list)):
            cause = f"has a list or a dictionary as the value of {name}"
            raise service.refusal("environment", cause, "Put the value in quotes.", name)
        if value is None and name not in interpolation.values:
            service.environment.pop(name, None)
            # In `- NAME:value`, the value is part of the name, and may be secret.
            shown, *rest = re.split(r"[:=\s]", name)
            advice = " Write `- NAME=value` in a list, and `NAME: value` in a dictionary." if rest else ""
            service.unset.append(shown)
            service.note(f"{shown} has no value, and is left out.{advice}")
        else:
            service.environment[name] = interpolation.values[name] if value is None else value
            private.discard(name)
            if value is None or (f"{name}={value}" if isinstance(given, list) else value) in interpolation.private:
                private.add(name)
    return private


def service_of(name: str, keys: Keys, lines: dict[str, int]) -> Service:
    service = Service(name, keys, keys=tuple(keys), lines=lines)
    if isinstance(keys.get("build"), str):
        keys["build"] = {"context": keys["build"]}
    service.image = (service.take("image") or "").strip()
    service.depends_on = {other: dict(options or {}) for other, options in mapping(service.take("depends_on")).items()}
    service.host_names = {name, keys.get("container_name") or name, keys.get("hostname") or name}
    for network in mapping(keys.get("networks")).values():
        service.host_names.update(listed((network or {}).get("aliases")))
    service.host_names = {each.lower() for each in service.host_names}
    return service


def read_links(service: Service, stack: Stack) -> None:
    for link in listed(service.take("links")):
        name, _colon, alias = link.partition(":")
        service.depends_on.setdefault(name, {})
        if alias and (other := stack.named(name)):
            other.host_names.add(alias.lower())
            stack.hosts.setdefault(alias.lower(), other)


def secret_values_of(services: list[Service], used: set[tuple[str, str]]) -> SecretValues:
    # A password such as `postgres` is also a host, a user and a part of other settings.
    names = {name for service in services for name in (service.name, service.product)}
    # A number that is taken for a secret would make one of each address with that port.
    names.update(
        re.findall(r"\d+", str([service.rest.get(key) for service in services for key in ("ports", "expose")]))
    )
    found = SecretValues()
    for name, value in used.union(*(service.environment.items() for service in services)):
        if value not in names and name != "PWD" and variables.looks_secret(name, value):
            found.add(value)
    return found


def services_in(file: pathlib.Path, given: Keys, tags: Tags, lines: Lines, total: Total) -> dict[str, Keys]:
    """Returns the services of one file, with what they inherit."""
    if len(given) > MAX_SERVICES:
        cause = f"{file} has {len(given)} services."
        raise Failure(cause, f"Accepted are at most {MAX_SERVICES}. Import the services in several files.")
    found = {}
    for name, keys in given.items():
        if not isinstance(keys, dict):
            service = Service(name, {}, lines=lines.get(name, {}))
            raise service.refusal("", "has no keys", "Indent its keys, such as image, deeper than its name.")
        with reading(name, "keys", lines.get(name)):
            found[name] = extended(name, given, tags)
            total.add(found[name], name)
    return found


def merge_files(files: t.Sequence[pathlib.Path], interpolation: Interpolation, total: Total) -> tuple[Keys, Lines]:
    """Merges the files in their order. A service that several of them have gets no lines."""
    whole: Keys = {}
    lines: Lines = {}
    for file in files:
        document, root = document_of(file)
        tags, own_lines = tags_of(root), service_lines(root)
        interpolation.lines = {getattr(node.event, "value", ""): node.line for node in reversed(list(root.walk()))}
        for key in document.keys() & {*SECTIONS, "services"}:
            document[key] = interpolation.tree(document[key] or {}, key)
        given = {name: keys for name, keys in document["services"].items() if tags.get(("services", name)) != "!reset"}
        document["services"] = services_in(file, given, tags, own_lines, total)
        lines.update({name: {} if name in lines else own_lines.get(name, {}) for name in given})
        with reading(", ".join(given), "keys"):
            whole = merged(whole, document, tags)
    if not whole.get("services"):
        raise Failure(f"{files[0]} has no services.", "Accepted is a Compose file with the key `services`.")
    return whole, lines


def read_local_ports(override: pathlib.Path, stack: Stack) -> None:
    """An override file is usually for development. Its ports tell which service localhost:5173 means."""
    stack.notes.append(Remark(f"{override.name} is not imported. If production needs it, name both files."))
    with contextlib.suppress(Failure, AttributeError):
        for name, keys in document_of(override)[0]["services"].items():
            if service := stack.named(name):
                service.local_ports = list(map(int, re.findall(r"(\d+)\}?:\d+'", str(keys.get("ports")))))


def read(
    path: pathlib.Path,
    env_file: pathlib.Path | None,
    shell: t.Mapping[str, str],
    later: t.Sequence[pathlib.Path] = (),
) -> Stack:
    """Reads a file and the ``later`` ones. As in Compose, the ``shell``'s variables count before those of .env."""
    interpolation, total, file = Interpolation(dict(shell)), Total(), env_file or path.parent / ".env"
    defined = interpolation.env_file(read_text(file, comments=True), file.name) if env_file or file.is_file() else {}
    interpolation.values = defined | dict(shell)
    document, lines = merge_files([path, *later], interpolation, total)
    stack = Stack(path, [], {key: document.get(key, {}) for key in SECTIONS}, interpolation.values, SecretValues(), [])
    stack.keys, stack.defined, stack.later = tuple(document), tuple(defined), tuple(later)
    for name, keys in document["services"].items():
        with reading(name, "keys", lines[name]):
            stack.services.append(service_of(name, keys, lines[name]))
    stack.hosts = {name: service for service in reversed(stack.services) for name in service.host_names}
    stack.env_files.add(file)
    env_files = functools.cache(functools.partial(variables_in, interpolation))
    private = {}
    for service in stack.services:
        with reading(service.name, "environment or links", service.lines):
            read_env_files(service, stack, env_files, total)
            private[service.name] = read_environment(service, interpolation)
            read_links(service, stack)
    stack.interpolated = frozenset(name for name, _value in interpolation.used)
    stack.secret_values = secret_values_of(stack.services, interpolation.used)
    stack.secret_values.private = private
    if places := ", ".join(sorted(interpolation.unset)):
        stack.notes.append(f"A variable that is not set counts as empty, as in Compose. There is one in {places}.")
    if places := ", ".join(sorted(interpolation.commented)):
        stack.notes.append(
            f"{places} ends before its #. Compose takes that comment for the value: quote it to keep it."
        )
    if inherited := sorted({name for name, _value in interpolation.used if name in shell}):
        stack.notes.append(f"Taken from your shell: {', '.join(inherited)}.")
    if isinstance(networks := document.get("networks"), dict):
        for name in (
            name
            for name, keys in networks.items()
            if isinstance(keys, dict) and keys.get("external", "false") != "false"
        ):
            # That of a proxy only brought visitors.
            note = Remark if re.search("traefik|proxy", f"{name} {document['services']}") else str
            stack.notes.append(note(f"The network {name} is external. Its other containers can no longer be reached."))
    for override in path.parent.glob(f"{path.stem}.override.y*ml"):
        if override.resolve() not in map(pathlib.Path.resolve, later):
            read_local_ports(override, stack)
    return stack
