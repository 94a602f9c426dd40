# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Resolves a variable once for all hosts on which it is made of the same values. Compiling a template costs more than all checks of its result.

Private to this collection.
"""

from __future__ import annotations

import copy
import re
import typing as t

from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.secret_templates import names_in, templates_in

# Lookups whose answer follows from their arguments, or is the same on all hosts.
PLAIN_LOOKUP = re.compile(r"\blookup\('(ansible\.builtin\.(file|env)|novacorrente\.platform\.(hosts|catalog))'")
# The paths of this one follow from the host's inventory.
STATE_LOOKUP = re.compile(r"\blookup\('novacorrente\.platform\.state'")
# With these a template can read variables that it does not name, or facts.
OPAQUE = frozenset({"lookup", "query", "q", "vars", "ansible_facts"})
EVERYWHERE = frozenset({"hostvars", "groups"})


class SharedValues:
    """Values are compared by identity: hosts share the very objects of their groups and of the roles' defaults."""

    def __init__(self) -> None:
        # Each value is kept beside its names, so that no other object gets its id.
        self._named: dict[int, tuple[t.Any, set[str]]] = {}
        self._resolved: dict[tuple[str, frozenset[tuple[str, int]]], t.Any] = {}

    def resolve(self, name: str, variables: t.Mapping[str, t.Any], template: t.Callable[[t.Any], t.Any]) -> t.Any:
        parts = self._parts(name, variables)
        if parts is None:
            return template(variables[name])
        if (name, parts) not in self._resolved:
            self._resolved[name, parts] = template(variables[name])
        return copy.deepcopy(self._resolved[name, parts])

    def _parts(self, name: str, variables: t.Mapping[str, t.Any]) -> frozenset[tuple[str, int]] | None:
        """All variables that one is made of, at any depth. None where they cannot be known."""
        found, waiting = {}, [name]
        while waiting:
            each = waiting.pop()
            if each in OPAQUE:
                return None
            if each in variables and each not in found and each not in EVERYWHERE:
                found[each] = id(variables[each])
                waiting += self._names(variables[each])
        return frozenset(found.items())

    def _names(self, value: t.Any) -> set[str]:
        if id(value) not in self._named:
            texts = (PLAIN_LOOKUP.sub("(", STATE_LOOKUP.sub("(inventory_dir, platform_inventory_source", text)) for text in templates_in(value))
            self._named[id(value)] = value, {name for text in texts for name in names_in(text)}
        return self._named[id(value)][1]
