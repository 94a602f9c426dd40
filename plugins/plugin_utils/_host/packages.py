# SPDX-License-Identifier: GPL-3.0-or-later
"""Which packages a new host gets in the background, from what the roles declare. Pure.

A role's variable `__<role>_installs` has the `names` of its packages for this host, their `idle` units, and whether
the first start of the members waits for them (`first`).
"""

from __future__ import annotations

import typing as t

from ...module_utils._host.packages import Wanted


def batches(declared: t.Iterable[t.Mapping[str, t.Any]]) -> list[Wanted]:
    """What the members need, and then the rest."""
    first, rest = Wanted(names=[], idle={}), Wanted(names=[], idle={})
    for role in declared:
        batch = first if role.get("first") else rest
        batch["names"] += role["names"]
        batch["idle"].update(role.get("idle", {}))
    return [first, rest]
