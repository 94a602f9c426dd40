# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `extends`, with which an entry takes its image, variables and data services from another. Pure."""

from __future__ import annotations

import typing as t

from .._base import readers as v
from .._base.problem import Problem
from . import external, services
from .spec import Unresolved

Entry = t.Mapping[str, t.Any]
# An entry that has one key of a group takes none of that group.
REPLACED = (
    ("image", "build"),
    ("hosts", "kubernetes"),
    ("user", "allow_root"),
    *((key,) for key in ("update", "entrypoint", "read_only", "writable", "capabilities")),
)
# These are combined by name. An entry's own name replaces that name in the whole group.
COMBINED = (("env", "secrets"), ("secret_files",), ("files",))
TAKEN = frozenset({"uses", *(key for group in (*REPLACED, *COMBINED) for key in group)})
# The other keys of `kubernetes` describe one application's pods and their address.
OF_CLUSTER = ("cluster", "secret_refs")


def bases_of(name: str, extends: t.Mapping[str, t.Any]) -> list[str]:
    """Returns the entries that ``name`` extends, the nearest first. ``extends`` has that key of each entry.

    Raises Problem.
    """
    chain = [name]
    while (base := extends[chain[-1]]) is not None:
        if not isinstance(base, str) or base not in extends:
            others = [other for other in extends if other != chain[-1]]
            if chain[1:]:
                raise Problem("", chain[1], "names an entry whose own `extends` is wrong", "an entry without a fault")
            problem = f"names no entry of platform_apps{v.suggestion(str(base), others)}"
            raise Problem("", base, problem, f"the name of another entry: {', '.join(others) or 'there is none'}")
        if base in chain:
            circle = " -> ".join([*chain, base])
            raise Problem("", extends[name], f"leads in a circle ({circle})", "an entry that does not extend this one")
        chain.append(base)
    return chain[1:]


def combined(theirs: t.Any, own: t.Any, replaced: t.Container[str] = ()) -> t.Any:
    """Combines two dictionaries. A value that is none is passed on, so that validation reports it."""
    if not isinstance(theirs, t.Mapping):
        return theirs if own is None or isinstance(theirs, Unresolved) else own
    if own is not None and not isinstance(own, t.Mapping):
        return own
    return {**{name: value for name, value in theirs.items() if name not in replaced}, **(own or {})}


def by_service(uses: t.Any) -> t.Any:
    """Returns `uses` as a dictionary, if it is a name or a list of names."""
    names = [uses] if isinstance(uses, str) else uses
    is_list = isinstance(names, list) and all(isinstance(name, str) and "{{" not in name for name in names)
    return dict.fromkeys(names) if is_list else uses


def with_data_named(uses: t.Any, data_name: str, offers: Entry, is_separate: t.Callable[[str], bool]) -> t.Any:
    """Returns `uses` with the databases and buckets that follow from ``data_name`` written out.

    ``offers`` has that section of the descriptors, by service.
    """
    if not isinstance(uses := by_service(uses), t.Mapping):
        return uses
    found = dict(uses)
    for service, given in uses.items():
        if service not in offers or external.is_external(service, given) or not isinstance(given or {}, t.Mapping):
            continue
        offer, stated = offers[service], dict(given or {})
        defaults = services.options_of(data_name, None, {"options": offer.get("options") or {}})
        named = {key: defaults[key] for key in defaults if "{app" in str(offer["options"][key]["default"])}
        if offer.get("numbered") and is_separate(service):
            named[offer["numbered"]["option"]] = data_name
        found[service] = {**stated, **{key: named[key] for key in named if stated.get(key) in (None, "", [])}}
    return found


def uses_of(name: str, theirs: t.Any, own: t.Any) -> t.Any:
    """Combines the services, and the options of a service that both name. A URL replaces all options."""
    own = by_service(own)
    found = combined(theirs, own, [name])
    for service in own if isinstance(own, t.Mapping) and isinstance(theirs, t.Mapping) else ():
        if service in theirs and not external.is_external(service, own[service]):
            found[service] = combined(theirs[service], own[service])
    return found


def extended(name: str, own: Entry, base: Entry) -> dict[str, t.Any]:
    """Returns the entry ``own`` with what it takes from ``base``, whose `uses` has passed `with_data_named`."""
    taken = {key: base[key] for key in TAKEN if base.get(key) is not None}
    if isinstance(cluster := taken.get("kubernetes"), t.Mapping):
        taken["kubernetes"] = {key: cluster[key] for key in OF_CLUSTER if key in cluster}
    found = dict(own)
    for group in REPLACED:
        if all(own.get(key) is None for key in group):
            found.update({key: taken[key] for key in group if key in taken})
    for group in COMBINED:
        names = [each for key in group if isinstance(own.get(key), t.Mapping) for each in own[key]]
        found.update({key: combined(taken[key], own.get(key), names) for key in group if key in taken})
    if "uses" in taken:
        found["uses"] = uses_of(name, taken["uses"], own.get("uses"))
    return found
