# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import gzip

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.content import mismatch


@pytest.mark.parametrize(
    ("entry", "good", "bad"),
    [
        ({"contains": "olá"}, gzip.compress("olá".encode(), mtime=0), b"ola"),
        ({"json": "a"}, b'{"a": 0}', b'{"a": false}'),
        ({"json": "a"}, b'{"a": [1]}', b"<html>"),
        ({"json": "length(a)"}, b'{"a": "b"}', b"{}"),
    ],
)
def test_answers_are_told_apart(entry, good, bad):
    assert mismatch(entry, bad) and not mismatch(entry, good)
