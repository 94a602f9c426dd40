# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The web application firewall, limits and bans of the edge: checks their settings, and turns them into what the templates need. Pure.

Private to this collection.
"""

from __future__ import annotations

import hashlib
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.problem import Problem
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge import spelling
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.exclusions import VERDICT

Values = t.Mapping[str, t.Any]

# ModSecurity's word for each mode.
ENGINES = {"off": "Off", "detect": "DetectionOnly", "standard": "On", "block": "On"}
ENCODED = f"control characters and {' '.join(spelling.RESERVED_IN_PATH)}"
PATHS = f"a path of up to {spelling.PATH_BYTES} bytes that begins with /, with {ENCODED} percent-encoded"
TARGETS = (
    f"a list of ARGS:name, REQUEST_COOKIES:name or REQUEST_HEADERS:name, with names of up to {spelling.NAME_BYTES} "
    f"bytes that have control characters and {' '.join(spelling.RESERVED_IN_NAME)} in the form \\x7b"
)
# A good password looks like anything.
PASSWORDS = ("ARGS:password", "ARGS:json.password")
# Below the numbers of the Core Rule Set, and above those of rules.conf.
FIRST_RULE = 1000
MIB = 1024 * 1024
# With edge_waf_lenient, larger bodies go around ModSecurity.
LENIENT_BODY_MIB = 1


def mode_of(value: t.Any) -> str:
    """YAML reads off without quotes as false."""
    return "off" if value is False else str(value)


def entries(settings: Values, name: str) -> t.Iterator[tuple[str, Values]]:
    """The dictionaries of a list, each with its name for a message. Validation reports other types by itself."""
    given = settings.get(name)
    return ((f"{name}[{number}]", entry) for number, entry in enumerate(given if isinstance(given, list) else ()) if isinstance(entry, t.Mapping))


def problems(settings: Values, applications: t.Collection[str]) -> t.Iterator[Problem]:
    """What the argument specs cannot tell. ``applications`` are the tiers that have routes."""
    known = f"an application with routes: {', '.join(sorted(applications)) or 'there is none'}"
    modes = settings.get("edge_waf_applications")
    for name, mode in modes.items() if isinstance(modes, t.Mapping) else ():
        if name not in applications:
            yield Problem("A key of edge_waf_applications", name, "", known)
        if mode_of(mode) not in ENGINES:
            yield Problem(f"edge_waf_applications.{name}", mode, "", "off, detect, standard or block")
    for where, entry in (*entries(settings, "edge_waf_exclusions"), *entries(settings, "edge_limits")):
        if str(entry.get("application")) not in applications:
            yield Problem(f"{where}.application", entry.get("application"), "", known)
        if entry.get("path") and not spelling.is_path(str(entry["path"])):
            yield Problem(f"{where}.path", entry["path"], "", PATHS)
    for where, entry in entries(settings, "edge_waf_exclusions"):
        yield from exclusion_problems(where, entry)
    seen = set()
    for where, entry in entries(settings, "edge_limits"):
        if not (entry.get("rate") or entry.get("connections")):
            yield Problem(where, dict(entry), "", "a limit with rate or connections above 0")
        if limit_name(entry) in seen:
            yield Problem(where, dict(entry), "", "one limit for each application and path")
        seen.add(limit_name(entry))


def exclusion_problems(where: str, entry: Values) -> t.Iterator[Problem]:
    for key, is_valid, accepted in (
        ("rules", re.compile("[1-9][0-9]{0,8}").fullmatch, "a list of rule numbers"),
        ("targets", spelling.is_target, TARGETS),
    ):
        given = entry.get(key) or []
        if not isinstance(given, list) or not all(is_valid(str(item)) for item in given):
            yield Problem(f"{where}.{key}", given, "", accepted)
    if isinstance(rules := entry.get("rules"), list) and str(VERDICT) in map(str, rules):
        accepted = "a list of the rules that `corrente blocked` names, or a path without rules"
        yield Problem(f"{where}.rules", rules, f"has {VERDICT}, by which all other rules block", accepted)
    if not str(entry.get("reason") or "").strip():
        yield Problem(f"{where}.reason", entry.get("reason"), "", "a text that says why the exclusion is needed")
    path = spelling.path_bytes(str(entry.get("path") or "")).strip(b"/")
    if not (entry.get("rules") or entry.get("targets") or path):
        yield Problem(where, dict(entry), "", "an exclusion with rules, targets or a path; edge_waf_applications turns all rules off")


def greater_than(number: int) -> str:
    """A regular expression for the decimal numbers above this one. nginx cannot compare numbers."""
    digits = str(number)
    same_length = [f"{digits[:place]}[{int(digit) + 1}-9][0-9]{{{len(digits) - place - 1}}}" for place, digit in enumerate(digits) if digit != "9"]
    return f"^0*(?:{'|'.join([f'[1-9][0-9]{{{len(digits)},}}', *same_length])})$"


def controls(exclusion: Values) -> list[str]:
    """The actions that apply an exclusion to one request. `field_updates` has the targets that they cannot name."""
    rules, targets = exclusion.get("rules") or [], exclusion.get("targets") or []
    if not targets:
        return [f"ruleRemoveById={rule}" for rule in rules] or ["ruleEngine=Off"]
    plain = list(filter(spelling.PLAIN_TARGET.fullmatch, targets))
    if rules:
        return [f"ruleRemoveTargetById={rule};{target}" for rule in rules for target in plain]
    return [f"ruleRemoveTargetByTag=OWASP_CRS;{target}" for target in plain]


def field_updates(exclusion: Values) -> list[str]:
    """Directives that take fields of any name out of the rules, for all requests of a location."""
    subjects = [f"ById {rule}" for rule in exclusion.get("rules") or ()] or ["ByTag OWASP_CRS"]
    found = []
    for target in exclusion.get("targets") or ():
        if not spelling.PLAIN_TARGET.fullmatch(target):
            collection, _colon, name = target.partition(":")
            pattern = rf"\A{spelling.literal(spelling.name_bytes(name))}\z"
            # Without the last blank, ModSecurity's lexer takes the next directive for the rest of this one.
            found += [f'SecRuleUpdateTarget{subject} "!{collection}:/{pattern}/" ' for subject in subjects]
    return found


def places_of(exclusions: t.Iterable[Values]) -> list[dict[str, t.Any]]:
    """Paths that need locations of their own for `field_updates`. The longest is first, since nginx takes the first."""
    updates: dict[bytes, list[str]] = {}
    for exclusion in filter(field_updates, exclusions):
        path = spelling.path_bytes(exclusion.get("path") or "/").rstrip(b"/") + b"/"
        updates.setdefault(path, []).extend(field_updates(exclusion))
    places = []
    for path in sorted(updates, key=len, reverse=True):
        inherited = [update for parent, given in updates.items() if path.startswith(parent) for update in given]
        pattern = spelling.path_pattern(spelling.written_path(path))
        places.append({"pattern": pattern, "directives": list(dict.fromkeys(inherited))})
    return places


def checks_of(mode: str, settings: Values) -> str:
    """What waf/lenient.conf does in a mode: `standard`, `lenient`, or nothing for `all`."""
    if mode == "standard":
        return mode
    return "lenient" if settings.get("edge_waf_lenient") else "all"


def checked_body_mib(settings: Values) -> int:
    """The largest body that ModSecurity gets. It keeps a body in memory."""
    return int(settings["edge_max_body_mib"]) if checks_of(mode_of(settings["edge_waf_mode"]), settings) == "all" else LENIENT_BODY_MIB


def directives(mode: str, exclusions: t.Iterable[Values]) -> list[str]:
    """For ModSecurity, in a location. The rules of a location run before the inherited ones."""
    found = []
    for exclusion in exclusions:
        found += [(spelling.path_pattern(exclusion.get("path") or "/"), control) for control in controls(exclusion)]
    rules = [
        f'SecRule REQUEST_FILENAME "@rx {pattern}" "id:{number},phase:1,pass,nolog,t:none,t:normalizePath,ctl:{control}"'
        for number, (pattern, control) in enumerate(found, FIRST_RULE)
    ]
    return [] if mode == "off" else [f"SecRuleEngine {ENGINES[mode]}", *rules]


def limit_name(limit: Values) -> str:
    return "limit_" + hashlib.sha256(f"{limit.get('application')} {str(limit.get('path') or '').rstrip('/')}".encode()).hexdigest()[:10]


def limit_of(given: Values) -> dict[str, t.Any]:
    rate = int(given.get("rate") or 0)
    return {
        "name": limit_name(given),
        "pattern": spelling.path_pattern(given.get("path") or "/"),
        "rate": f"{rate}r/{'m' if given.get('per') == 'minute' else 's'}" if rate else "",
        "burst": rate if given.get("burst") is None else int(given["burst"]),
        "connections": int(given.get("connections") or 0),
    }


def reaches(path: str, routes: t.Iterable[Values]) -> bool:
    """Whether a request below the path can match one of the routes."""
    return any(spelling.is_below(route["path"], path) or spelling.is_below(path, route["path"]) for route in routes)


def application_of(name: str, entry: Values, settings: Values) -> dict[str, t.Any]:
    own = {
        variable: [each for _where, each in entries(settings, variable) if each["application"] == name] for variable in ("edge_waf_exclusions", "edge_limits")
    }
    routes = [route for route in entry["routes"] if not route["hidden"]]
    for variable, given in own.items():
        for path in (each["path"] for each in given if each.get("path") and not reaches(each["path"], routes)):
            raise ValueError(Problem(f"A path in {variable}", path, "", f"a path in a route of {name}: {', '.join(route['path'] for route in routes)}"))
    mode = mode_of(settings["edge_waf_applications"].get(name, settings["edge_waf_mode"]))
    logins = [{"path": route["path"], "targets": PASSWORDS} for route in routes if route["login"]]
    rules = directives(mode, [*logins, *own["edge_waf_exclusions"]])
    checks = checks_of(mode, settings)
    if rules and checks != checks_of(mode_of(settings["edge_waf_mode"]), settings):
        rules.append(f'SecAction "id:{FIRST_RULE - 1},phase:1,pass,nolog,t:none,setvar:tx.platform_checks={checks}"')
    return {
        "name": name,
        "directives": rules,
        "places": places_of(own["edge_waf_exclusions"]) if rules else [],
        "streams": mode != "off" and (entry["backend"]["max_body_mib"] or int(settings["edge_max_body_mib"])) > checked_body_mib(settings),
        "limits": [limit_of(each) for each in own["edge_limits"]],
    }


def protection(catalog: t.Mapping[str, Values], settings: Values) -> dict[str, t.Any]:
    """``applications`` has the settings by the name of a backend. Raises ValueError."""
    routed = {name: entry for name, entry in catalog.items() if entry["backend"] and entry["routes"]}
    if wrong := list(problems(settings, routed)):
        raise ValueError(" ".join(map(str, wrong)))
    applications = {entry["backend"]["name"] or name: application_of(name, entry, settings) for name, entry in routed.items()}
    mode = mode_of(settings["edge_waf_mode"])
    waf = mode != "off" or any(each["directives"] for each in applications.values())
    limits = [limit for each in applications.values() for limit in each["limits"]]
    modes = [mode, *map(mode_of, settings["edge_waf_applications"].values())]
    bans = int(settings["edge_ban_after"]) > 0
    return {
        "waf": waf,
        "engine": ENGINES[mode],
        "checks": checks_of(mode, settings),
        "lenient": waf and any(checks_of(each, settings) != "all" for each in modes),
        "checked_body_mib": checked_body_mib(settings),
        "bans": bans,
        "on": waf or bans or bool(limits),
        "applications": applications,
        "limits": limits,
        "large": greater_than(checked_body_mib(settings) * MIB),
    }
