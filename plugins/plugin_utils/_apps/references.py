# SPDX-License-Identifier: GPL-3.0-or-later
"""The ${service.value} references in an application's variables and files. Pure."""

from __future__ import annotations

import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external, services
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import COMMANDS, VARIABLE, App, AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._managed.services import PROTOCOLS

# Values that every application has.
OWN_VALUES = {"platform.ca_file": services.CA_FILE, "platform.domain": "{domain}", "platform.host": "{host}"}
# $${ stands for ${.
REFERENCE = re.compile(r"\$(\$?)\{([^}]*)\}")
# The same in a text that has a syntax of its own, such as a script.
NAMED = re.compile(r"\$(\$?)\{([\w-]+\.\w+)\}")


def templates_of(used: t.Iterable[str], providers: services.Providers) -> dict[str, str]:
    """The templates of all references that the user of these services may write."""
    found = dict(OWN_VALUES)
    for name in used:
        if name in providers:
            found.update({f"{name}.{key}": template for key, template in providers[name]["offers"]["values"].items()})
    return found


def names_in(text: str, pattern: re.Pattern[str] = REFERENCE) -> list[str]:
    return [name for escaped, name in pattern.findall(text) if not escaped]


def secret_names(app: App, providers: services.Providers) -> set[str]:
    """The references whose values hold a password."""
    found = {name for name, template in templates_of(app["uses"], providers).items() if "{password}" in template}
    for name, service in app["external"].items():
        found.update(f"{name}.{key}" for key in service.secret)
    return found


def is_secret(text: str, secret: t.Container[str]) -> bool:
    return any(name in secret for name in names_in(text))


def expand(text: str, values: t.Mapping[str, str]) -> str:
    return REFERENCE.sub(lambda match: match[0][1:] if match[1] else values[match[2]], text)


def expand_known(text: str, values: t.Mapping[str, str]) -> str:
    """For secrets and files. All else stays as it is, since a password or a script may have any characters."""

    def replacement(match: re.Match[str]) -> str:
        if match[2] not in values:
            return match[0]
        return match[0][1:] if match[1] else values[match[2]]

    return NAMED.sub(replacement, text)


def written(app: App, providers: services.Providers) -> t.Iterator[tuple[str, str]]:
    """Each key that is filled in, with each of its references."""
    for variable, text in app["env"].items():
        for name in names_in(text):
            yield f"env.{variable}", name
    for variable, text in app["copies"]["env"].items():
        for name in names_in(text):
            yield f"copies.env.{variable}", name
    offered = templates_of(providers, providers)
    texts = {f"{key}.{name}": text for key in ("secrets", "secret_files") for name, text in app[key].items()}
    texts.update({f"files.{path}": file["content"] for path, file in app["files"].items()})
    for key, text in texts.items():
        for name in names_in(text, NAMED):
            if name in offered or name.partition(".")[0] in app["external"]:
                yield key, name


def unset_option(app: App, providers: services.Providers, name: str) -> str:
    """The option without which a reference has no value, if the application lacks it."""
    service, _dot, value = name.partition(".")
    offer = providers[service]["offers"] if service in app["uses"] else None
    option = offer["public"]["option"] if offer and offer["public"] else ""
    return option if offer and option and f"{{{option}}}" in offer["values"][value] and not app["uses"][service].get(option) else ""


def problems(app: App, providers: services.Providers) -> t.Iterator[AppProblem]:
    """What is wrong with an application's references. Those to a service that has a problem of its own are left alone."""
    name, secret = app["name"], secret_names(app, providers)
    known = [*templates_of(app["uses"], providers), *external.values_of(app["external"])]
    possible = [*providers, *PROTOCOLS]
    absent = [service for service in app["uses"] if service not in providers]
    excused = {*absent, *(v.meant(service, possible) for service in absent), *(possible if "uses" in app["unread"] else ())}
    for key, reference in written(app, providers):
        service = reference.partition(".")[0]
        if reference not in known and service not in excused:
            accepted = f"{', '.join(f'${{{each}}}' for each in known)}; other services need an entry in uses, and $${{ stands for ${{"
            yield AppProblem(name, key, f"${{{reference}}}", f"is not a known value{v.suggestion(reference, known)}", accepted, "APP_REFERENCE")
        elif reference in known and (option := unset_option(app, providers, reference)):
            accepted = f"uses.{service}.{option} with a host name that points at the edge"
            yield AppProblem(name, key, f"${{{reference}}}", "needs a public name", accepted, "APP_REFERENCE")
    for variable, text in app["env"].items():
        if is_secret(text, secret):
            try:
                VARIABLE(variable)
            except Problem as refused:
                yield AppProblem(name, f"env.{variable}", None, "holds a secret, and its name does not fit one", refused.accepted)
    for key in COMMANDS:
        for reference in names_in(" ".join(app[key] or ())):
            if reference.partition(".")[0] in (*providers, *app["external"], "platform") and "." in reference:
                accepted = "a command that reads the value from its environment"
                yield AppProblem(name, key, f"${{{reference}}}", "is only filled in in env, secrets and files", accepted, "APP_REFERENCE")
