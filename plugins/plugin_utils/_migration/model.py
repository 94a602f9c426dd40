# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes the project to the checks that precede a migration."""

from __future__ import annotations

import dataclasses
import typing as t

from .._base.values import Values
from .._catalog.catalog import Catalog, Groups


@dataclasses.dataclass(frozen=True)
class Project:
    """``stated`` has by host the inventory's variables, as templates."""

    groups: Groups
    catalog: Catalog
    stated: t.Mapping[str, Values]
