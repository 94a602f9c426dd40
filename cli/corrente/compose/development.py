# SPDX-License-Identifier: GPL-3.0-or-later
"""Names the switches, servers and keys for development that would go public with a service."""

from __future__ import annotations

import contextlib
import functools
import pathlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.git import git
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import named
from corrente.compose import builds, local_addresses, recipes
from corrente.compose.model import Service, Stack, Target
from corrente.errors import Failure
from corrente.user_text import read_text

# The names of variables, with the values that are for development.
SWITCHES = {
    r"(?!NO_?|DISABLE)(.*_)?(DEBUG|RELOAD|DEV(ELOPMENT)?)(_MODE|_ENABLED)?": r"1|true|yes|on|\*",
    r"(.*_)?(ENV(IRONMENT)?|MODE|STAGE|PROFILES?(_ACTIVE)?|CONFIG(URATION)?)": r"dev(elopment)?|local|debug",
    r".*_OPT(ION)?S": r".*(jdwp|--inspect).*",
    r".*SETTINGS(_MODULE)?": r".*[._](dev\w*|local)",
}
SERVERS = re.compile(
    r"\b(runserver\w*|nodemon|ts-node-dev|(npm|yarn|pnpm|bun)( run)? (start:)?dev|(next|nuxt|fastapi) dev|ng serve"
    r"|artisan serve|flask run|php -S|dotnet watch|debugpy|react-scripts start)\b|--(reload|debug|watch|inspect)\b"
    r"|tail -f /dev/null|sleep infinity"
)
# Lines of source code that no variable overrides, and what each is.
LINES = {
    r"^DEBUG *= *True\b|\.run\(.*\bdebug *= *True": "turns on debugging",
    r"^ALLOWED_HOSTS *= *\[( *['\"](localhost|[\d.]+)['\"],?)* *\]": "has ALLOWED_HOSTS without the site's name",
    r"^SECRET_KEY *= *\(?\s*['\"]": "has the SECRET_KEY",
}
EXAMPLES = (".example", ".sample", ".dist", ".template")


def switches_of(service: Service) -> list[str]:
    built_in = {name: value for word, name, value in builds.declared_variables(service.dockerfile) if word == "ENV"}
    found = []
    for name, value in {**service.own_settings, **built_in, **service.environment}.items():
        for names, values in SWITCHES.items():
            if re.fullmatch(values, value.strip("\"'").lower()) and re.fullmatch(names, name.upper()):
                found.append(name)
    return found


def note_debugging(service: Service, stack: Stack, target: Target) -> None:
    if not local_addresses.visited_at(service) and "tcp_ports" not in service.entry:
        return
    if switches := switches_of(service):
        service.note(f"It goes public with settings for development: {', '.join(switches)}. Change them in env.")
    context = builds.context_of(service, target.root)
    program = " ".join([builds.program_of(service), *(builds.scripts(service, context) if context else ())])
    if server := SERVERS.search(program):
        effect = "which is for development, and may show its code or not answer visitors"
        service.note(f"It goes public with `{server[0]}`, {effect}. Give it a command for production.")
    if context and context not in stack.fixed_settings:
        stack.fixed_settings[context] = list(fixed_settings(context, target.root))
    if context and stack.fixed_settings[context]:
        service.note(f"Its code goes public as it is: {named(stack.fixed_settings[context])}. Use variables there.")


def fixed_settings(context: pathlib.Path, root: pathlib.Path) -> t.Iterator[str]:
    for file, text in builds.sources(context):
        for pattern, cause in LINES.items() if file.suffix == ".py" else ():
            if re.search(pattern, text, re.MULTILINE):
                yield f"{builds.shown(file, root)} {cause}"


def texts_in_git(file: pathlib.Path) -> dict[pathlib.Path, str]:
    """The env file and the examples from which it may be copied, as far as Git has them."""
    names, found = [file.name, *(file.name + end for end in EXAMPLES)], {}
    for name in filter(None, git(str(file.parent), "ls-files", "-z", "--", *names).split("\0")):
        with contextlib.suppress(Failure):
            found[file.parent / name] = read_text(file.parent / name, comments=True)
    return found


def note_keys(stack: Stack, target: Target) -> None:
    """The login of a server that stays private is no key to the site."""
    if not any(service.entry.keys() & {"routes", "tcp_ports"} for service in stack.apps):
        return
    in_git = functools.cache(texts_in_git)
    logins = {
        value for each in stack.apps if recipes.recipe_of(each) for value in each.entry.get("secrets", {}).values()
    }
    for service in stack.apps:
        found: dict[pathlib.Path, list[str]] = {}
        for name, value in service.entry.get("secrets", {}).items():
            origin = service.origins.get(name)
            if (
                not origin
                or name in service.rewritten
                or value in logins
                or any(f":{each}@" in value for each in logins)
            ):
                continue
            files = (
                [origin] if origin == stack.file else [file for file, text in in_git(origin).items() if value in text]
            )
            for file in files[:1]:
                found.setdefault(file, []).append(name)
        for file, names in found.items():
            cause = f"Whoever can read {builds.shown(file, target.root)} in Git knows {', '.join(names)}"
            service.note(f"{cause}. Set new values with `corrente secrets set NAME --app APP`.")
