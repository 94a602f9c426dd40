# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether PostgreSQL's image has the extensions that are asked for, as far as the lock file tells. Pure.

The members check the image itself when the release is staged (module postgresql_image).
"""

from __future__ import annotations

import typing as t

from .._base.problem import Problem
from .._base.readers import suggestion
from .._base.values import Values
from .._postgresql import extensions
from .._postgresql.extensions import BUILT_IN, PACKAGED, VARIABLE, below
from .findings import Findings
from .wording import show

BUILD = "Run `corrente deploy`, or playbooks/images.yml and then site.yml."
STATE = f"Correct it, or name its Debian package in {VARIABLE}: see docs/guides/postgresql-extensions.md."


def problems(values: Values, locked: t.Any) -> t.Iterator[tuple[Problem, str]]:
    """Each with its fix. ``locked`` is the image's entry in the lock file, if there is one."""
    try:
        stated = extensions.stated_in(values.get(VARIABLE))
    except Problem as refused:
        yield from ((each, "Correct the entry.") for each in refused.each())
        return
    is_in_use = str(values.get("postgresql_image")).endswith(f"@{below(locked, 'digest')}")
    source, added = str(below(locked, "source")) if is_in_use else "", below(locked, "added") or {}
    packages = extensions.packages_of(added)
    for name, entry in stated.items():
        if entry["packages"] and not source.startswith(("build:", "oci:")):
            problem = Problem(VARIABLE, name, "has packages, but the project does not build the image", "packages: []")
            yield problem, "Install them in your image, or let playbooks/images.yml build it."
        elif not packages.issuperset(entry["packages"]):
            yield Problem(VARIABLE, name, "has packages that are not built yet", "an image that has them"), BUILD
    # Another image than the collection's may have any extension.
    if source != "build:":
        return
    known = [*BUILT_IN, *stated, *added]
    for name, variable in extensions.asked_in(values.get("platform_apps"), values.get("postgresql_accounts")).items():
        if name not in known and name in PACKAGED:
            yield Problem(variable, name, f"names {name}, which is not built yet", "an image that has it"), BUILD
        elif name not in known:
            text = f"names {name}, which the image lacks{suggestion(name, [*known, *PACKAGED])}"
            accepted = f"one of PostgreSQL's own extensions, vector, {', '.join(PACKAGED)}, or a name in {VARIABLE}"
            yield Problem(variable, name, text, accepted), STATE


def check_extensions(findings: Findings, hosts: t.Mapping[str, Values], locked: t.Any) -> None:
    """``locked`` is registry_locked. Only the members have the role's variables."""
    for host, values in hosts.items():
        for each, fix in problems(values, below(locked, "postgresql")) if VARIABLE in values else ():
            about = {"variable": each.variable, "value": show(each.value), "accepted": each.accepted, "fix": fix}
            findings.add("POSTGRESQL_EXTENSION", f"{each.variable} {each.problem}.", host, **about)
