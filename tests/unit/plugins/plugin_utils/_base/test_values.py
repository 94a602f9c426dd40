# SPDX-License-Identifier: GPL-3.0-or-later
"""Values of variables as numbers."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.values import mebibytes


@pytest.mark.parametrize(
    ("text", "amount"),
    [
        ("512m", 512),
        ("1g", 1024),
        ("1.5G", 1536),
        ("256MiB", 256),
        (1048576, 1),
        ("2048k", 2),
        ("lots", None),
        (True, None),
    ],
)
def test_memory_limits(text: t.Any, amount: float | None) -> None:
    assert mebibytes(text) == amount
