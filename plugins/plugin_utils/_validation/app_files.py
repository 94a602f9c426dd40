# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Findings about how platform_apps is written, which its value no longer shows: keys that stand twice, and entries that have lost their indent.

Private to this collection.
"""

from __future__ import annotations

import os
import re
import typing as t

import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import Document, document_of, place_of, shown_place
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

ROOT = "platform_apps"
Pair = tuple[yaml.Node, yaml.Node]


def pairs_of(node: yaml.Node | None) -> list[Pair]:
    return [pair for pair in node.value if isinstance(pair[0], yaml.ScalarNode) and pair[0].value != "<<"] if isinstance(node, yaml.MappingNode) else []


def keys_of(node: yaml.Node) -> list[str]:
    return [key.value for key, _value in pairs_of(node)]


def dropped(name: tuple[str, ...], first: yaml.Node, second: yaml.Node) -> list[str]:
    """The applications and volumes that are in the first value of a key and not in the second. ``name`` is the key with those above it."""
    if len(name) == 2:
        return [each for key, value in pairs_of(first) if key.value == "volumes" for each in dropped((*name, "volumes"), value, value_of(second, "volumes"))]
    if len(name) == 1 or name[2:] == ("volumes",):
        return [f"the {'application' if len(name) == 1 else 'volume'} {key}" for key in keys_of(first) if key not in keys_of(second)]
    return []


def value_of(node: yaml.Node, name: str) -> yaml.Node:
    return next((value for key, value in reversed(pairs_of(node)) if key.value == name), yaml.MappingNode("", []))


def report_twice(findings: Findings, name: tuple[str, ...], first: str, second: str, lost: list[str]) -> None:
    variable = ".".join(name)
    findings.add(
        "APP_DUPLICATE" if lost else "APP_KEY_TWICE",
        f"{variable} is also in {first}, and only the later one counts." + (f" That drops {', '.join(lost)}." if lost else ""),
        variable=variable,
        origin=second,
        accepted="each key once",
        fix="Merge the two, or rename one.",
    )


def check_duplicates(findings: Findings, path: str, pairs: list[Pair], above: tuple[str, ...]) -> None:
    seen: dict[str, Pair] = {}
    for key, value in pairs:
        name = (*above, key.value)
        if key.value in seen:
            first_key, first = seen[key.value]
            # The first of two entries with one name is an application that nobody has asked to remove.
            lost = dropped(name, first, value) or (["the first entry"] if len(name) == 2 and is_another(first, value) else [])
            report_twice(findings, name, shown_place(path, place_of(first_key)[0]), shown_place(path, place_of(key)[0]), lost)
        seen[key.value] = (key, value)
        # Deep enough for the options of a service, and an end for an alias of itself.
        if len(name) < 5:
            check_duplicates(findings, path, pairs_of(value), name)


def is_another(first: yaml.Node, second: yaml.Node) -> bool:
    return any(key not in keys_of(second) for key in keys_of(first) if key in ("routes", "port", "schedule"))


def check_outside(findings: Findings, path: str, document: Document) -> None:
    for key, value in pairs_of(document.root):
        looks_like_one = "image" in keys_of(value) and {"hosts", "kubernetes"} & set(keys_of(value))
        # A template for entries has an anchor, or is named again.
        line = document.text.splitlines()[key.start_mark.line]
        is_used = "&" in line or re.search(rf"\{{\{{[^}}]*\b{re.escape(key.value)}\b", document.text)
        if looks_like_one and not is_used and key.value != ROOT:
            findings.add(
                "APP_OUTSIDE",
                f"{key.value} looks like an application, and is not below {ROOT}, so nothing deploys it.",
                variable=key.value,
                origin=shown_place(path, place_of(key)[0]),
                accepted=f"an entry of {ROOT}",
                fix="Indent its name as those of the other applications.",
            )


def check_app_files(findings: Findings, loader: t.Any, paths: t.Iterable[str], deployed: t.Container[str]) -> None:
    """``paths`` are the inventory's files of variables, in Ansible's order. ``deployed`` has the applications that have come of them."""
    earlier: dict[str, tuple[str, yaml.Node]] = {}
    for path in paths:
        document = document_of(loader, path)
        blocks = [pair for pair in pairs_of(document.root) if pair[0].value == ROOT] if document else []
        if not document or not blocks:
            continue
        check_duplicates(findings, path, blocks, ())
        check_outside(findings, path, document)
        # The files of one group replace each other's variables, as the keys of one file do.
        group = os.path.dirname(path) if os.path.basename(os.path.dirname(path)) not in ("group_vars", "host_vars") else path
        here, block = shown_place(path, place_of(blocks[-1][0])[0]), blocks[-1][1]
        if group in earlier:
            there, first = earlier[group]
            if lost := [f"the application {name}" for name in keys_of(first) if name not in deployed]:
                report_twice(findings, (ROOT,), there, here, lost)
        earlier[group] = (here, block)
