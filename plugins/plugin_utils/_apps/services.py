# SPDX-License-Identifier: GPL-3.0-or-later
"""What `uses` gives an application: options, an account, and a way through its proxy. Pure.

All of it follows from the section `offers` of a tier's descriptor. Its texts are templates with {fields}, see :func:`fields_of`.
"""

from __future__ import annotations

import contextlib
import hashlib
import hmac
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import external, numbered
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App, AppProblem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem

Providers = t.Mapping[str, t.Mapping[str, t.Any]]
Fields = dict[str, t.Any]

CA_FILE = "/.platform/ca.crt"


def providers_of(catalog: Providers) -> Providers:
    """The tiers that offer a service, by the service's name. An application does not take the name of a data service."""
    found: dict[str, t.Mapping[str, t.Any]] = {}
    for entry in catalog.values():
        if entry["offers"]:
            found.setdefault(entry["offers"]["name"], entry)
    return found


def proxied(app: App, providers: Providers) -> list[str]:
    """The services that an application reaches through its proxy."""
    return [name for name in app["uses"] if name in providers and providers[name]["offers"]["proxy"]]


def with_queues(app: App, providers: Providers) -> list[str]:
    """The services of an application in which KEDA can read the length of a queue."""
    return [name for name in app["uses"] if name in providers and providers[name]["offers"]["scaler"]]


def options_of(name: str, given: t.Mapping[str, t.Any] | None, offer: t.Mapping[str, t.Any]) -> Fields:
    """The options of the application ``name`` for a service, with their defaults. None is for one that is gone. Raises Problem."""
    known = offer["options"]
    names = {"app": name.replace("-", "_"), "app_with_hyphens": name.replace("_", "-")}

    def read_option(key: str) -> t.Any:
        if key not in known:
            raise Problem("", None, f"is not an option{v.suggestion(str(key), known)}", ", ".join(known) or "no option")
        default = fill(known[key]["default"], names)
        if given is None:
            return default
        read = v.matching(known[key]["pattern"], known[key]["accepted"])
        value = default if given.get(key) in (None, "", []) else given[key]
        return v.list_of(read)(value) if isinstance(default, list) else read(value)

    keys = list(dict.fromkeys([*known, *(given or ())]))
    return dict(zip(keys, v.parts((f".{key}", read_option, key) for key in keys), strict=True))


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
    if offer["user"]:
        return str(offer["user"])
    return "app_" + name.replace("-", "_") + (login if offer["two_logins"] else "")


def fields_of(name: str, given: t.Mapping[str, t.Any] | None, offer: t.Mapping[str, t.Any], settings: Fields, seed: str, login: str) -> Fields:
    """The fields of the templates: the options, the provider's ``settings``, what is chosen by them, and the account.

    The password follows from the platform's ``seed``, so that nothing has to be stored. It is hexadecimal, and needs no quoting anywhere.
    """
    username = username_of(name, offer, login)
    password = hmac.new(seed.encode(), f"{offer['name']}/{username}".encode(), hashlib.sha256).hexdigest()[:40]
    fields = {**settings, **options_of(name, given, offer), "username": username, "password": password, "ca_file": CA_FILE, "port": offer["port"]}
    if offer["numbered"]:
        number = numbered.number_of(numbered.name_of(name, fields[offer["numbered"]["option"]], bool(settings.get("separate"))))
        fields.update(number=number, apart=bool(number))
    fields.update({key: choice["cases"][str(fields[choice["by"]])] for key, choice in offer["choices"].items()})
    fields["members"] = ",".join(f"{address}:{fields['port']}" for address in settings["addresses"].values())
    return fields


def password_variable(service: str) -> str:
    """In the proxy's environment."""
    return service.upper().replace("-", "_") + "_PASSWORD"


def alias_of(offer: t.Mapping[str, t.Any]) -> str:
    """The host name under which the proxy offers a service."""
    return str(offer["proxy"]["alias"] or offer["name"])


def way_through(offer: t.Mapping[str, t.Any], fields: Fields) -> dict[str, t.Any]:
    """What the proxy needs to know about a service. It reads the password from its environment."""
    password = f"${{{password_variable(offer['name'])}}}"
    proxy = fill(offer["proxy"], {**fields, "password": password})
    servers = {host: f"{address}:{fields['port']}" for host, address in fields["addresses"].items()}
    greeting = proxy["greeting"] if fields.get("apart") else []
    return {**proxy, "name": offer["name"], "password": password, "greeting": greeting, "servers": servers, "addresses": fields["addresses"]}


def ways_through(offer: t.Mapping[str, t.Any], fields: Fields) -> list[dict[str, t.Any]]:
    """The way to the service, and that to its `second` server if the options ask for it."""
    found, second = [way_through(offer, fields)], offer["proxy"]["second"]
    if second and all(fields[option] == value for option, value in second["when"].items()):
        way = way_through(offer, {**fields, "port": second["port"]})
        found.append({**way, "name": f"{way['name']}-{second['name']}", "listen": second["listen"]})
    return found


def ways_to(provider: t.Mapping[str, t.Any], fields: Fields) -> list[dict[str, t.Any]]:
    """An application on Kubernetes is reached at its nodes. Its certificate names the host that stands for it."""
    ways = ways_through(provider["offers"], fields)
    if not provider["remote"]:
        return ways
    return [{**way, "addresses": {}, "remote": {**provider["remote"], "host": provider["hosts"][0]}} for way in ways]


def account_of(offer: t.Mapping[str, t.Any], fields: Fields, state: str = "present") -> t.Any:
    return fill(offer["account"], {**fields, "state": state})


def extended(account: t.Any, rights: t.Any) -> t.Any:
    """An account with further items in its lists."""
    if isinstance(rights, t.Mapping):
        return {**(account or {}), **{key: extended((account or {}).get(key), rights[key]) for key in rights}}
    return [*(account or ()), *(item for item in rights if item not in (account or ()))]


def problems(app: App, providers: Providers) -> t.Iterator[AppProblem]:
    """What is wrong with an application's `uses`."""
    name = app["name"]
    for service, given in app["uses"].items():
        if service not in providers:
            accepted = "a service whose tier has hosts in the inventory, or an application with a port and no Gateway"
            accepted += f": {', '.join(providers) or 'there is none'}; or {external.ACCEPTED}"
            yield AppProblem(name, f"uses.{service}", None, f"names a service that no tier offers{v.suggestion(service, providers)}", accepted, "APP_USES")
            continue
        try:
            options_of(app["data_name"], given, providers[service]["offers"])
        except Problem as refused:
            for each in refused.each():
                yield AppProblem(name, f"uses.{service}{each.variable}", each.value, each.problem, each.accepted, "APP_USES")


def valid_options(app: App, providers: Providers) -> t.Iterator[tuple[t.Mapping[str, t.Any], Fields]]:
    """Each provider that an application uses, with its options. Those with a problem are left out."""
    for service, given in app["uses"].items():
        if service in providers:
            with contextlib.suppress(Problem):
                yield providers[service], options_of(app["data_name"], given, providers[service]["offers"])
