# SPDX-License-Identifier: GPL-3.0-or-later
"""Provides the base class of steps and calls."""

import dataclasses
import typing as t


@t.dataclass_transform(frozen_default=True, kw_only_default=True, field_specifiers=(dataclasses.field,))
class Frozen:
    """Makes each subclass a frozen dataclass whose fields are given by name."""

    def __init_subclass__(cls) -> None:
        dataclasses.dataclass(frozen=True, kw_only=True)(cls)
