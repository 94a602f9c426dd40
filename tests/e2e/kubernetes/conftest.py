# SPDX-License-Identifier: GPL-3.0-or-later
"""These tests have a lab of their own, which all files share. `E2E_KEEP=1` leaves it."""

from __future__ import annotations

import typing as t

import pytest

from harness import kubernetes_controllers, kubernetes_lab, support


@pytest.fixture(scope="session", autouse=True)
def converged_lab() -> t.Iterator[None]:
    try:
        with kubernetes_lab.running():
            kubernetes_controllers.enforce_policies(*kubernetes_lab.NODES)
            yield
    finally:
        if not support.KEEP:
            kubernetes_lab.remove()
