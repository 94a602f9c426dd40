# SPDX-License-Identifier: GPL-3.0-or-later
"""The pipeline with nothing but the address and the keys of S3."""

from __future__ import annotations

import datetime
import subprocess
import sys
import typing as t

from pipeline import standalone
from pipeline.settings import Settings


def day(number: int, hour: int) -> datetime.datetime:
    return datetime.datetime(2026, 3, number, hour, tzinfo=datetime.UTC)


def test_each_time_runs_once_also_after_a_failure(environment: t.Any, orders: t.Any, buckets: t.Any) -> None:
    settings = Settings.load(environment)
    assert standalone.run_if_due(settings, day(1, 12), day(2, 1)) == day(1, 12)
    orders.file.unlink()
    assert standalone.run_if_due(settings, day(1, 12), day(2, 2)) == day(2, 2)
    orders.write(orders.GOOD)
    assert standalone.run_if_due(settings, day(2, 2), day(2, 3)) == day(2, 2)
    assert not buckets.state("gold")
    assert standalone.run_if_due(settings, day(2, 2), day(3, 2)) == day(3, 2)
    assert "gold/orders/_manifest.json" in buckets.state("gold")


def test_a_run_creates_buckets(environment: t.Any, python_environment: t.Any, orders: t.Any, buckets: t.Any) -> None:
    for name in buckets.names.values():
        buckets.client.remove_bucket(name)
    command = [sys.executable, "-m", "pipeline", "run"]
    subprocess.run(command, env={**python_environment, **environment}, check=True, timeout=120)
    assert "gold/orders/_manifest.json" in buckets.state("gold")
