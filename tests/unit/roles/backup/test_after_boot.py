# SPDX-License-Identifier: GPL-3.0-or-later
"""A scheduled backup waits for its store only while the host starts."""

import subprocess
import types

import pytest
from backup_program import Failure, part, settings_in

after_boot = part("backup.after_boot")
NEVER = 10**6


@pytest.mark.parametrize(
    ("due", "promoted", "is_deferred", "begins"),
    [
        pytest.param(9, 18, False, 18, id="the store still starts"),
        pytest.param(30, 18, False, 30, id="the store has started"),
        pytest.param(9, NEVER, False, 300, id="the store never starts"),
        pytest.param(900, NEVER, False, 900, id="the store fails later"),
        pytest.param(9, NEVER, True, 9, id="the store is being recovered"),
    ],
)
def test_when_the_backup_begins(tmp_path, monkeypatch, due, promoted, is_deferred, begins):
    host = types.SimpleNamespace(uptime=due)

    def clock(_config, _ca_file):
        if host.uptime < promoted:
            raise Failure("NO_PRIMARY", "It is still being promoted")

    def sleep(seconds):
        host.uptime += seconds

    monkeypatch.setitem(part("backup.jobs").SYSTEMS, "postgresql", types.SimpleNamespace(clock=clock))
    monkeypatch.setattr(after_boot, "time", types.SimpleNamespace(sleep=sleep))
    monkeypatch.setattr(after_boot, "seconds_since_boot", lambda: host.uptime)
    settings = settings_in(tmp_path, tiers={"postgresql": {}})
    if is_deferred:
        (settings.directory / "recovery.json").write_text('{"postgresql": null}')
    after_boot.await_stores(settings, ["postgresql"])
    assert host.uptime == begins


def test_the_boot_is_the_start_of_the_first_process():
    before = after_boot.seconds_since_boot()
    age = int(subprocess.check_output(["ps", "--pid", "1", "--format", "etimes="]))
    assert before - 2 <= age <= after_boot.seconds_since_boot() + 2
