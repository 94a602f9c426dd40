# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock as playbooks take it: a living rollout is respected, a killed one is not, and who lost the lock learns it."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import signal
import time
import typing as t

import pytest
from plays import HERE, run_playbook, start_playbook, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import holder
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock.holder import is_gone, machine, started

LOCK = "journal/lock.json"
HOLD = """
- name: Hold the lock
  hosts: all
  gather_facts: false
  tasks:
    - name: Wait
      ansible.builtin.wait_for:
        path: "{{ platform_root }}/go"
      run_once: true
    - name: Renew
      novacorrente.platform._rollout_lock:
        state: renewed
        run: "{{ rollout.run }}"
        root: "{{ platform_root }}"
      run_once: true
"""


@pytest.fixture
def home(tmp_path: pathlib.Path) -> pathlib.Path:
    """Of two hosts that are this machine."""
    inventory = {"all": {"vars": {**HERE, "platform_root": str(tmp_path)}, "hosts": {"one": {}, "two": {}}}}
    write_files(tmp_path, {"hosts.json": inventory, "hold.yml": HOLD})
    return tmp_path


def holder_of(home: pathlib.Path) -> dict[str, t.Any]:
    end = time.monotonic() + 30
    while not (home / LOCK).exists():
        assert time.monotonic() < end
        time.sleep(0.05)
    return dict(json.loads((home / LOCK).read_text()))


def test_a_living_rollout_is_respected_until_its_lock_is_broken(home: pathlib.Path):
    first = start_playbook(home, "playbooks/internal/open.yml", home / "hold.yml")
    holder = holder_of(home)
    assert holder["pid"] == first.pid

    code, out = run_playbook(home, "playbooks/internal/open.yml", "--limit", "two")
    assert code
    assert f"run {holder['run']}" in " ".join(out.split())
    code, out = run_playbook(home, "playbooks/internal/open.yml", "--check")
    assert not code, out
    assert "Another rollout works on this platform" in out
    assert holder_of(home) == holder

    code, out = run_playbook(home, "playbooks/repair.yml", "-e", f"repair_lock={holder['run']}")
    assert not code, out
    assert not (home / LOCK).exists()
    (home / "go").touch()
    out, _unused = first.communicate(timeout=60)
    assert first.returncode
    # The heartbeat or the play's renewal finds it out, whichever comes first.
    said = " ".join(out.split())
    assert "has lost the lock of the platform" in said
    assert "it was released by hand" in said


def test_a_rollout_says_before_each_member_that_it_lives(home: pathlib.Path):
    first = start_playbook(home, "playbooks/internal/open.yml", home / "hold.yml")
    holder = holder_of(home)
    os.utime(home / LOCK, (1, 1))
    (home / "go").touch()
    out, _unused = first.communicate(timeout=60)
    assert first.returncode == 0, out
    assert (home / LOCK).stat().st_mtime > time.time() - 60
    assert holder_of(home) == holder


def test_the_lock_of_a_killed_rollout_is_taken_over_at_once(home: pathlib.Path):
    first = start_playbook(home, "playbooks/internal/open.yml", home / "hold.yml")
    dead = holder_of(home)
    os.killpg(first.pid, signal.SIGKILL)
    first.wait()
    code, out = run_playbook(home, "playbooks/internal/open.yml")
    assert not code, out
    assert f"run {dead['run']}" in " ".join(out.split())
    assert holder_of(home)["run"] != dead["run"]


def test_another_controller_respects_a_rollout_that_waits_and_takes_over_from_one_that_was_killed(home: pathlib.Path):
    first = start_playbook(home, "playbooks/internal/open.yml", home / "hold.yml", "-e", "lock_heartbeat=0.3")
    try:
        holder = {**holder_of(home), "machine": "elsewhere", "computer": ""}
        (home / LOCK).write_text(json.dumps(holder))
        time.sleep(3.5)
        code, out = run_playbook(home, "playbooks/internal/open.yml")
        assert code and "Another rollout works" in out
    finally:
        os.killpg(first.pid, signal.SIGKILL)
        first.wait()
    time.sleep(4)
    code, out = run_playbook(home, "playbooks/internal/open.yml")
    assert not code, out
    assert holder_of(home)["run"] != holder["run"]


@pytest.mark.parametrize("by_itself", [True, False])
def test_a_playbook_goes_on_without_its_lock_only_if_it_has_released_it(home: pathlib.Path, by_itself: bool):
    release = {"state": "released", "run": "{{ rollout.run }}", "root": str(home)}
    tasks = [{"novacorrente.platform._rollout_lock": release}, {"command": "sleep 2"}]
    write_files(home, {"on.yml": [{"hosts": "one", "gather_facts": False, "tasks": tasks if by_itself else [{"command": "sleep 20"}]}]})
    first = start_playbook(home, "playbooks/internal/open.yml", home / "on.yml", "-e", "lock_heartbeat=0.1")
    try:
        if not by_itself:
            code, shown = run_playbook(home, "playbooks/repair.yml", "-e", f"repair_lock={holder_of(home)['run']}")
            assert not code, shown
        shown = first.communicate(timeout=60)[0]
    finally:
        with contextlib.suppress(ProcessLookupError):
            os.killpg(first.pid, signal.SIGKILL)
    assert (first.returncode == 0, "has lost the lock" in shown) == (by_itself, not by_itself), shown


def test_a_process_is_known_by_its_start():
    me = {"machine": machine(), "pid": os.getpid(), "pid_started": started(os.getpid())}
    assert not is_gone(me)
    assert is_gone({**me, "pid_started": me["pid_started"] - 1})
    assert not is_gone({**me, "pid_started": 1, "machine": "another"})


def test_nothing_outlives_a_new_start_of_the_controller(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    name = tmp_path / "machine-id"
    monkeypatch.setattr(holder, "MACHINE_ID", name)
    name.write_text("5f3c\n")
    before = {"machine": "earlier pid:[1]", "computer": holder.computer(), "pid": os.getpid(), "pid_started": started(os.getpid())}
    assert is_gone(before)
    # Another container on the same machine may live.
    assert not is_gone({**before, "machine": f"{machine().split()[0]} pid:[1]"})
    name.write_text("77aa\n")
    assert not is_gone(before)
    name.unlink()
    assert not is_gone({**before, "computer": ""})
