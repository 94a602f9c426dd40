# SPDX-License-Identifier: GPL-3.0-or-later
"""Lets an ordinary user run the tests of modules, which are root on a host."""

from __future__ import annotations

import os

import pytest


@pytest.fixture(autouse=True)
def user_as_root(monkeypatch):
    """Gives the files that a module writes for root to whoever runs the test."""
    # Not at the top: the collection can be imported only after pytest_configure.
    from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import ROOT

    monkeypatch.setitem(vars(ROOT), "uid", os.getuid())
    monkeypatch.setitem(vars(ROOT), "gid", os.getgid())
