# SPDX-License-Identifier: GPL-3.0-or-later
"""An application as a service that others use. Pure.

The caller's proxy offers it on one port, and passes each request to a member that serves. A token tells that member who may call.
"""

from __future__ import annotations

import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.spec import App

LAST_ORDER = 9


def offer_of(app: App) -> dict[str, t.Any]:
    """The section `offers` of a web application's descriptor."""
    # Underscores are not valid in a host name, and some frameworks refuse them.
    host, port = app["name"].replace("_", "-") + ".internal", app["slots"]["a"]
    http = {"slots": app["slots"], "h2": app["protocol"] == "grpc", "stateful": bool(app["stateful"])}
    http.update({key: app[key] for key in ("names", "port", "ports")})
    values = {"url": f"http://{host}:{port}", "host": host, "port": str(port)}
    if app["protocol"] == "tcp":
        values = {"host": app["name"], "port": str(app["port"])}
    return {
        "name": app["name"],
        "port": port,
        "user": "callers",
        "two_logins": False,
        "values": values,
        "proxy": {"listen": port, "alias": host, "http": http},
    }


def offered_by(entry: t.Mapping[str, t.Any]) -> t.Mapping[str, t.Any]:
    """The names and ports in an entry of the catalog. Empty unless it is an application with a port."""
    return ((entry["offers"] or {}).get("proxy") or {}).get("http") or {}


def is_backing(entry: t.Mapping[str, t.Any]) -> bool:
    """Whether restores and copies take an application for a part of its callers."""
    offered = offered_by(entry)
    return bool(offered and (offered["stateful"] or offered["ports"]))


def with_named(uses: t.Any, env: t.Any, applications: t.Container[str]) -> t.Any:
    """The key `uses` as it was given, and the applications that `env` has a reference to."""
    named = []
    for text in env.values() if isinstance(env, t.Mapping) else ():
        named += [name.partition(".")[0] for name in references.names_in(text, references.NAMED)] if isinstance(text, str) else []
    called = [name for name in named if name in applications]
    if called and isinstance(uses, t.Mapping):
        return {**dict.fromkeys(called), **uses}
    if called and (uses is None or isinstance(uses, (list, str))):
        return [*([uses] if isinstance(uses, str) else uses or ()), *called]
    return uses


def reached_from(name: str, apps: t.Mapping[str, App]) -> set[str]:
    """The applications that one calls, directly or through others."""
    found: set[str] = set()
    waiting = [name]
    while waiting:
        new = [called for called in apps[waiting.pop()]["uses"] if called in apps and called not in found]
        found.update(new)
        waiting += new
    return found


def orders_of(apps: t.Mapping[str, App]) -> dict[str, int]:
    """An application comes after those that it calls, unless they call it too."""
    reached = {name: reached_from(name, apps) for name in apps}
    orders: dict[str, int] = {}
    # One that is called reaches fewer others than its caller.
    for name in sorted(apps, key=lambda name: len(reached[name] | {name})):
        after = [orders[called] + 1 for called in reached[name] if name not in reached[called]]
        orders[name] = min(max([apps[name]["order"], *after]), LAST_ORDER)
    return orders
