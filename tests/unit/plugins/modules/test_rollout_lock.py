# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who gets the lock. The checks of processes are in tests/integration/plugins/action/test_rollout_lock.py."""

from __future__ import annotations

import json
import os
import pathlib
import time
import typing as t

import pytest

Lock = t.Callable[..., "dict[str, t.Any]"]


@pytest.fixture
def lock(tmp_path: pathlib.Path, run_module: t.Callable[..., dict[str, t.Any]]) -> Lock:
    def ask(state: str, run: str, pid: int = 1, machine: str = "m", **params: t.Any) -> dict[str, t.Any]:
        holder = {"user": "ana", "controller": "laptop7", "machine": machine, "pid": pid, "pid_started": 5}
        return run_module("_rollout_lock", state=state, run=run, holder=holder, root=str(tmp_path), **params)

    return ask


def test_one_at_a_time(lock: Lock):
    assert lock("taken", "r1")["changed"]
    again = lock("taken", "other-name")
    assert (again["changed"], again["run"]) == (False, "r1")
    refused = lock("taken", "r2", pid=2)
    assert refused["refused"]
    assert "ana on laptop7 (process 1, run r1)" in refused["msg"]
    assert not lock("released", "r2")["changed"]
    assert "refused" not in lock("renewed", "r1")
    assert lock("released", "r1")["changed"]
    assert not lock("released", "r1")["changed"]
    assert "released by hand" in lock("renewed", "r1")["msg"]
    assert lock("taken", "r2", pid=2)["taken_over"] == {}


def test_the_dead_are_replaced_and_learn_it(lock: Lock, tmp_path: pathlib.Path):
    lock("taken", "r1")
    assert lock("taken", "r2", pid=2, dead="r0")["refused"]
    assert lock("taken", "r2", pid=2, dead="r1")["taken_over"]["run"] == "r1"
    assert "taken over by ana on laptop7 (process 2" in lock("renewed", "r1")["msg"]


def test_who_is_not_heard_of_is_dead_unless_he_is_known_to_live(lock: Lock, tmp_path: pathlib.Path):
    lock("taken", "r1")
    path = tmp_path / "journal" / "lock.json"
    os.utime(path, (time.time() - 14390,) * 2)
    assert lock("taken", "r2", pid=2, machine="other")["refused"]
    os.utime(path, (time.time() - 14410,) * 2)
    # The action plugin asks again with `dead` where the process is gone.
    assert lock("taken", "r2", pid=2)["refused"]
    assert lock("taken", "r2", pid=2, machine="other")["taken_over"]["run"] == "r1"


def test_a_lock_from_a_clock_that_was_ahead_does_not_last(lock, tmp_path):
    lock("taken", "r1")
    os.utime(tmp_path / "journal" / "lock.json", (time.time() + 365 * 86400,) * 2)
    assert lock("taken", "r2", pid=2, machine="other")["taken_over"]["run"] == "r1"


def test_a_lock_can_outlive_its_run(lock: Lock, tmp_path: pathlib.Path):
    lock("taken", "r1")
    assert not lock("left", "r2")["changed"]
    assert lock("left", "r1")["changed"]
    assert lock("taken", "r2", pid=2)["refused"]
    path = tmp_path / "journal" / "lock.json"
    os.utime(path, (time.time() - 14410,) * 2)
    assert lock("taken", "r2", pid=2)["taken_over"]["run"] == "r1"
    lock("left", "r2")
    assert lock("released", "r2")["changed"]


def test_a_dry_run_writes_nothing(lock: Lock, tmp_path: pathlib.Path):
    assert lock("taken", "r1", _ansible_check_mode=True)["changed"]
    assert list(tmp_path.iterdir()) == []
    lock("taken", "r1")
    assert lock("taken", "r2", pid=2, _ansible_check_mode=True)["refused"]
    assert lock("released", "r1", _ansible_check_mode=True)["changed"]
    assert lock("taken", "r2", pid=2)["refused"]


def test_the_history_says_what_a_killed_run_was_about_to_change(lock, tmp_path):
    intention = {"commit": "1a2b3c4", "tiers": {"web": ["web:2"]}}
    lock("taken", "r1")
    lock("renewed", "r1", intention=intention)
    lock("taken", "r2", pid=2, dead="r1")
    lock("taken", "r3", pid=3, dead="r2")
    first, second = json.loads((tmp_path / "journal/deployments/history.json").read_text())["runs"]
    assert first.items() >= {**intention, "run": "r1", "outcome": "interrupted"}.items()
    assert second["outcome"] == "interrupted" and "tiers" not in second
