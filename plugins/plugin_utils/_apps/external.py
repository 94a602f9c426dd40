# SPDX-License-Identifier: GPL-3.0-or-later
"""Entries of `uses` that have a `url`: services outside the platform. Pure.

They get no account, proxy or firewall rule, so the catalog never sees them or their secrets.
"""

from __future__ import annotations

import dataclasses
import functools
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import readers as v
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._managed.services import PROTOCOLS, Connection

ACCEPTED = f"one of {', '.join(PROTOCOLS)} with the option url, for a service outside the platform"
# Not below /.platform, which is a read-only volume in a pod.
CA_DIRECTORY = "/.platform-ca"


@dataclasses.dataclass(frozen=True)
class Service(Connection):
    """``files`` has what the container needs, by path."""

    files: dict[str, str]

    @property
    def password(self) -> str:
        return self.secret.get("password") or self.secret.get("secret_key", "")


def is_external(name: t.Any, options: t.Any) -> bool:
    return name in PROTOCOLS and isinstance(options, t.Mapping) and "url" in options


def left_out(uses: t.Any) -> t.Any:
    """The key `uses` as it was given, without these entries."""
    if not isinstance(uses, t.Mapping):
        return uses
    return {name: options for name, options in uses.items() if not is_external(name, options)}


def without_secrets(uses: t.Any) -> t.Any:
    """Returns `uses` with an empty URL as the only option of each of these entries."""
    if not isinstance(uses, t.Mapping):
        return uses
    return {name: {"url": ""} if is_external(name, options) else options for name, options in uses.items()}


def own_uses(uses: t.Any) -> dict[str, dict[str, t.Any]]:
    """Reads the other entries. A URL in the wrong place is not shown."""
    try:
        found = v.uses(left_out(uses))
    except Problem as refused:
        for each in refused.each():
            if "://" in str(each.value):
                each.value, each.accepted = None, f"a dictionary that has {ACCEPTED}"
        raise
    if any("://" in name for name in found):
        raise Problem("", None, "has a URL in place of a service's name", ACCEPTED)
    return found


def service_of(name: str, given: t.Any) -> Service:
    options = PROTOCOLS[name].options(given)
    if re.fullmatch(r"localhost|127(\.\d+){3}|::1", options["url"].host.lower()):
        raise Problem(".url", None, "names the application's own container", "an address that containers can reach")
    ca_file = f"{CA_DIRECTORY}/{name}.crt" if options["ca"] else ""
    found = PROTOCOLS[name].connection(options, ca_file)
    if not ca_file:
        return Service(found.plain, found.secret, found.tls_fix, {})
    return Service({**found.plain, "ca_file": ca_file}, found.secret, found.tls_fix, {ca_file: options["ca"]})


def services_in(uses: t.Any) -> dict[str, Service]:
    """Raises Problem, whose values may be secret."""
    names = [name for name in uses if is_external(name, uses[name])] if isinstance(uses, t.Mapping) else []
    found = v.parts((f".{name}", functools.partial(service_of, name), uses[name]) for name in names)
    return dict(zip(names, found, strict=True))


def values_of(services: t.Mapping[str, Service]) -> dict[str, str]:
    """What each reference stands for."""
    found = {}
    for name, service in services.items():
        for key, value in {**service.plain, **service.secret}.items():
            found[f"{name}.{key}"] = value
    return found
