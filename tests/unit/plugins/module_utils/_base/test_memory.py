# SPDX-License-Identifier: GPL-3.0-or-later
"""The sizes of /proc/meminfo."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base import memory

MEMINFO = "MemTotal:        8143948 kB\nMemAvailable:  2048 kB\nHugePages_Total:       0\nnonsense\n"


@pytest.mark.parametrize(("name", "mib"), [("MemTotal", 7953), ("MemAvailable", 2), ("Total", 0)])
def test_a_size_is_read_in_mib(monkeypatch, name, mib):
    monkeypatch.setattr(memory, "text_of", lambda _path: MEMINFO)
    assert memory.memory_mib(name) == mib
