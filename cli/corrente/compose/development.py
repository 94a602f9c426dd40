# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the switches and servers for development that would go public with a service, and withholds its keys."""

from __future__ import annotations

import contextlib
import os
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import development, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.git import git
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import named
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import placeholder_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import unsafe
from corrente import variables
from corrente.compose import builds, recipes
from corrente.compose.model import Service, Stack, Target, Urgent
from corrente.errors import Failure
from corrente.secret_store import variable_for
from corrente.user_text import read_text
from corrente.yaml_tree import Template

# Lines of source code that no variable overrides, and what each is.
LINES = {
    r"^DEBUG *= *True\b|\.run\(.*\bdebug *= *True": "turns on debugging",
    r"^ALLOWED_HOSTS *= *\[( *['\"](localhost|[\d.]+)['\"],?)* *\]": "has ALLOWED_HOSTS without the site's name",
    r"^SECRET_KEY *= *\(?\s*['\"]": "has the SECRET_KEY",
}


def switches_of(service: Service) -> list[str]:
    built_in = {name: value for word, name, value in builds.declared_variables(service.dockerfile) if word == "ENV"}
    return [name for name, value in {**built_in, **service.environment}.items() if development.is_switch(name, value)]


def note_debugging(service: Service, _stack: Stack, target: Target) -> None:
    if not recipes.is_for_visitors(service) and "tcp_ports" not in service.entry:
        return
    if switches := switches_of(service):
        service.note(f"It goes public with settings for development: {', '.join(switches)}. Change them in env.")
    context = builds.context_of(service, target.root)
    program = " ".join([builds.program_of(service), *(builds.scripts(service, context) if context else ())])
    if server := development.tool_in(program):
        effect = "which is for development, and may show its code or not answer visitors"
        service.note(f"It goes public with `{server}`, {effect}. Give it a command for production.")
    if context and (fixed := list(fixed_settings(context, target.root))):
        service.note(f"Its code goes public as it is: {named(fixed)}. Use variables there.")
    if "routes" in service.entry or "tcp_ports" in service.entry:
        note_refusal(service)


def note_refusal(service: Service) -> None:
    app = spec.parse(service.app, service.entry, ("env", "secrets", *spec.COMMANDS))[0]
    if keys := [key for key, _effect in development.debugging(app)]:
        ways = f"Change that, or accept the risk with `{unsafe.accepting(app, keys)}`"
        service.note(Urgent(f"A deployment refuses a public application with this {' and '.join(keys)}. {ways}."))


def fixed_settings(context: pathlib.Path, root: pathlib.Path) -> t.Iterator[str]:
    for file, text in builds.sources(context).items():
        for pattern, cause in LINES.items() if file.suffix == ".py" else ():
            if re.search(pattern, text, re.MULTILINE):
                yield f"{os.path.relpath(file, root)} {cause}"


def texts_in_git(file: pathlib.Path) -> dict[pathlib.Path, str]:
    """Returns the file and the env files beside it, from which it may be copied, as far as Git has them."""
    names, found = [f"{file.name}*", ":(glob)*.env*", ":(glob)env[.-]*"], {}
    for name in filter(None, git(str(file.parent), "ls-files", "-z", "--", *names).split("\0")):
        with contextlib.suppress(Failure):
            found[file.parent / name] = read_text(file.parent / name, comments=True)
    return found


def withhold_keys(stack: Stack, target: Target) -> None:
    """Leaves out each key that can be guessed. Its entry then stops a deployment until it has a value."""
    files, commands = [stack.file, *stack.later, *sorted(stack.env_files)], dict[str, str]()
    in_git = {each: text for file in files for each, text in texts_in_git(file).items()}
    # The login of a server that stays private is no key to the site.
    servers = [each for each in stack.apps if not each.is_own and "ports" in each.entry]
    logins = {value for each in servers for value in each.entry.get("secrets", {}).values()}
    for service in (each for each in stack.apps if each not in servers):
        for name, value in service.entry.get("secrets", {}).items():
            is_shared = value in logins and placeholder_keys.FOR_A_SERVER.search(name)
            is_login = is_shared or any(f":{each}@" in value for each in logins)
            if is_login or name in service.rewritten or not variables.looks_secret(name, value):
                continue
            known = [file for file, text in in_git.items() if value in text]
            is_random = variables.looks_secret("", value)
            is_guessable = known and placeholder_keys.KEY_NAME.search(name) and not is_random
            if is_guessable or placeholder_keys.is_placeholder(value):
                service.withheld.append(name)
                service.put("secrets", name, Template(f"{{{{ {variable_for(service.app, ['secrets', name])} }}}}"))
                commands[name] = f"{commands.get(name, f'secrets set {name}')} --app {service.app}"
            elif known and is_random:
                service.note(f"Whoever can read {known[0].name} in Git knows {name}. Change it.")
    if commands:
        cause = "Placeholders, and passwords that are in Git, are not imported. A deployment needs new values"
        stack.notes.append(Urgent(f"{cause}: run {' and '.join(map(target.command, commands.values()))}."))
