# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What `uses` gives an application: options, an account, the ${...} values and a way through its proxy. Pure.

All of it follows from the section `offers` of a tier's descriptor. Its texts are templates with {fields}, see :func:`fields_of`.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import hmac
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import values as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import VARIABLE, App, Problem, suggestion

Providers = t.Mapping[str, t.Mapping[str, t.Any]]
Fields = dict[str, t.Any]

CA_FILE = "/.platform/ca.crt"
# Values that every application has.
OWN_VALUES = {"platform.ca_file": CA_FILE, "platform.domain": "{domain}", "platform.host": "{host}"}
# $${ stands for ${.
REFERENCE = re.compile(r"\$(\$?)\{([^}]*)\}")


def providers_of(catalog: Providers) -> Providers:
    """The tiers that offer a service, by the service's name."""
    return {entry["offers"]["name"]: entry for entry in catalog.values() if entry["offers"]}


def proxied(app: App, providers: Providers) -> list[str]:
    """The services that an application reaches through its proxy."""
    return [name for name in app["uses"] if name in providers and providers[name]["offers"]["proxy"]]


def options_of(name: str, given: t.Mapping[str, t.Any] | None, offer: t.Mapping[str, t.Any]) -> Fields:
    """The options of the application ``name`` for a service, with their defaults. None is for one that is gone. Raises Refused."""
    known = offer["options"]
    for key in given or ():
        if key not in known:
            raise v.Refused(None, f"is not an option{suggestion(str(key), known)}", ", ".join(known) or "no option", f".{key}")
    found = {}
    for key, option in known.items():
        read = v.matching(option["pattern"], option["accepted"])
        default = fill(option["default"], {"app": name.replace("-", "_"), "app_with_hyphens": name.replace("_", "-")})
        found[key] = default if given is None else v.part(f".{key}", v.list_of(read) if isinstance(default, list) else read, given.get(key) or default)
    return found


def fill(template: t.Any, fields: t.Mapping[str, t.Any]) -> t.Any:
    """A template with its {fields} filled in. In a list, a text that names a list is repeated for each of its items."""
    if isinstance(template, t.Mapping):
        return {key: fill(value, fields) for key, value in template.items()}
    if isinstance(template, list):
        found = []
        for item in template:
            several = next((key for key, value in fields.items() if isinstance(value, list) and isinstance(item, str) and f"{{{key}}}" in item), None)
            found += [fill(item, {**fields, several: each}) for each in fields[several]] if several else [fill(item, fields)]
        return found
    return template.format_map(fields) if isinstance(template, str) else template


def username_of(name: str, offer: t.Mapping[str, t.Any], login: str) -> str:
    """``login`` ends the name where the service knows one password a user (platform_logins)."""
    return "app_" + name.replace("-", "_") + (login if offer["two_logins"] else "")


def fields_of(name: str, given: t.Mapping[str, t.Any] | None, offer: t.Mapping[str, t.Any], settings: Fields, seed: str, login: str) -> Fields:
    """The fields of the templates: the options, the provider's ``settings``, what is chosen by them, and the account.

    The password follows from the platform's ``seed``, so that nothing has to be stored. It is hexadecimal, and needs no quoting anywhere.
    """
    username = username_of(name, offer, login)
    password = hmac.new(seed.encode(), f"{offer['name']}/{username}".encode(), hashlib.sha256).hexdigest()[:40]
    fields = {**settings, **options_of(name, given, offer), "username": username, "password": password, "ca_file": CA_FILE, "port": offer["port"]}
    fields.update({key: choice["cases"][str(fields[choice["by"]])] for key, choice in offer["choices"].items()})
    fields["members"] = ",".join(f"{address}:{fields['port']}" for address in settings["addresses"].values())
    return fields


def way_through(offer: t.Mapping[str, t.Any], fields: Fields) -> dict[str, t.Any]:
    """What the proxy needs to know about a service. It reads the password from its environment."""
    proxy = fill(offer["proxy"], {**fields, "password": f"${{{offer['name'].upper()}_PASSWORD}}"})
    return {**proxy, "name": offer["name"], "servers": {host: f"{address}:{fields['port']}" for host, address in fields["addresses"].items()}}


def account_of(offer: t.Mapping[str, t.Any], fields: Fields, state: str = "present") -> t.Any:
    return fill(offer["account"], {**fields, "state": state})


def templates_of(app: App, providers: Providers) -> dict[str, str]:
    """The templates of all ${...} that an application may use."""
    offered = {f"{name}.{key}": template for name in app["uses"] if name in providers for key, template in providers[name]["offers"]["values"].items()}
    return {**OWN_VALUES, **offered}


def references(value: str) -> list[str]:
    return [name for escaped, name in REFERENCE.findall(value) if not escaped]


def is_secret(value: str, templates: t.Mapping[str, str]) -> bool:
    return any("{password}" in templates.get(name, "") for name in references(value))


def expand(value: str, values: t.Mapping[str, str]) -> str:
    return REFERENCE.sub(lambda match: match[0][1:] if match[1] else values[match[2]], value)


def problems(app: App, providers: Providers) -> t.Iterator[Problem]:
    """What is wrong with an application's `uses` and ${...}."""
    name = app["name"]
    for service, given in app["uses"].items():
        if service not in providers:
            accepted = f"a service whose tier has hosts in the inventory: {', '.join(providers) or 'there is none'}"
            yield Problem(name, f"uses.{service}", None, f"names a service that no tier offers{suggestion(service, providers)}", accepted, "APP_USES")
            continue
        try:
            options_of(name, given, providers[service]["offers"])
        except v.Refused as refused:
            yield Problem(name, f"uses.{service}{refused.below}", refused.value, refused.problem, refused.accepted, "APP_USES")
    templates = templates_of(app, providers)
    # An absent service has its own problem.
    absent = tuple(f"{service}." for service in app["uses"] if service not in providers)
    for variable, value in app["env"].items():
        for unknown in (each for each in references(value) if each not in templates and not each.startswith(absent)):
            accepted = f"{', '.join(f'${{{each}}}' for each in templates)}; other services need an entry in uses, and $${{ stands for ${{"
            yield Problem(name, f"env.{variable}", f"${{{unknown}}}", f"is not a known value{suggestion(unknown, templates)}", accepted, "APP_REFERENCE")
        if is_secret(value, templates):
            try:
                VARIABLE(variable)
            except v.Refused as refused:
                yield Problem(name, f"env.{variable}", None, "holds a secret, and its name does not fit one", refused.accepted)
    for key in ("command", "entrypoint", "before_deploy"):
        for misplaced in (each for word in app[key] or () for each in references(word) if each.partition(".")[0] in providers):
            yield Problem(name, key, f"${{{misplaced}}}", "is only filled in in env", "a command that reads the value from its environment", "APP_REFERENCE")
