# SPDX-License-Identifier: GPL-3.0-or-later
"""A plugin of pytest that adds each skipped test, with its reason, to the file that TEST_SKIPS names."""

from __future__ import annotations

import json
import os

import pytest


def record(report: pytest.TestReport | pytest.CollectReport) -> None:
    if report.skipped:
        # An expected failure is reported as skipped too.
        reason = report.longrepr[2] if isinstance(report.longrepr, tuple) else getattr(report, "wasxfail", "")
        with open(os.environ["TEST_SKIPS"], "a", encoding="utf-8") as file:
            file.write(json.dumps([report.nodeid, reason.removeprefix("Skipped: ")]) + "\n")


def pytest_runtest_logreport(report: pytest.TestReport) -> None:
    record(report)


def pytest_collectreport(report: pytest.CollectReport) -> None:
    record(report)
