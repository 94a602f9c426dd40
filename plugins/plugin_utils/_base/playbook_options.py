# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What is wrong with the options that a playbook was given. Pure: variables go in, sentences come out.

Private to this collection.
"""

from __future__ import annotations

import re
import typing as t

from ansible.plugins.filter.core import flatten

# What separates patterns of hosts, but for what is in brackets, as in data[0:1].
SEPARATORS = re.compile(r"[,:!&]+(?![^[]*\])")


def problems(
    given: t.Mapping[str, t.Any],
    accepted: t.Mapping[str, t.Sequence[str]],
    hosts: t.Iterable[str],
    clear: t.Iterable[str],
    needed: t.Collection[str],
    left_out: t.Sequence[str],
    matches: t.Callable[[str], bool],
) -> list[str]:
    """Each as a sentence with the option's name, its value and what is accepted, see the filter option_problems.

    ``matches`` tells whether the inventory has a host for a pattern.
    """
    found = []
    for name, values in accepted.items():
        value = str(given.get(name, ""))
        # A tier on the command line is that of every play, also where it is empty.
        must = name in needed or (name == "tier" and name in given)
        # YAML's true and false come in several spellings.
        known = value in values or (name == "maintenance_reboot" and value.lower() in values)
        if (value or must) and not known:
            found.append(f"{name} is {value or 'empty'}; it has to be one of {', '.join(values)}.")
    for name in hosts:
        value = ",".join(map(str, flatten([given.get(name, "")])))
        if name in needed and not value:
            found.append(f"{name} is empty; it has to name a host.")
        unknown = [part for part in SEPARATORS.sub(" ", value).split() if not matches(part)]
        found += [f"{name} is {value}; the inventory has no host or group {part}." for part in unknown]
    if given.get("rollout_policy") == "forced" and not str(given.get("rollout_forced_because", "")).strip():
        found.append("rollout_policy is forced, and rollout_forced_because is empty; it has to say why, for the journal.")
    found += [f"{name} is empty; leave it out, or give it a value." for name in clear if name in given and str(given[name]) == ""]
    if left_out:
        found.append(f"--limit leaves out {', '.join(left_out)}; this playbook needs all hosts.")
    return found
