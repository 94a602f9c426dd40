# SPDX-License-Identifier: GPL-3.0-or-later
"""A ticking process with `singleton: true`, through a release and a move. Random histories have several hosts."""

import itertools
import json
import shlex

import pytest
from plays import write_files

from harness import support

pytestmark = pytest.mark.long

# It ticks on for two seconds after the stop signal, so a successor that starts early is seen.
CLOCK = """
import os, signal, time

name, end = f"{os.environ['VERSION']}-{os.urandom(4).hex()}", float("inf")

def stop(*_signal):
    global end
    end = time.monotonic() + 2

signal.signal(signal.SIGTERM, stop)
while time.monotonic() < end:
    with open("/ticks/log", "a") as log:
        print(name, file=log)
    time.sleep(0.1)
"""
RECORD = "/srv/platform/journal/desired.json"


def prepare(notes):
    dockerfile = f"FROM {notes.base}\nCOPY clock.py /app/\n"
    write_files(notes.directory, {"clock/Dockerfile": dockerfile, "clock/clock.py": CLOCK})
    both = {"build": "clock", "hosts": "app", "singleton": True, "memory_mib": 64}
    clock = {"command": "python /app/clock.py", "env": {"VERSION": "one"}, "volumes": {"ticks": "/ticks"}}
    clock.update(health_command="test -s /ticks/log", uses=["postgresql"])
    nightly = {"command": "echo the job has run", "schedule": "0 3 * * *"}
    notes.edit(lambda apps: apps.update(clock={**both, **clock}, nightly={**both, **nightly}))


def processes(notes):
    """Returns the version of each process that has ticked, in their order. None may tick after another has begun."""
    ticks = notes.site.on_host("cat /srv/platform/clock/data/ticks/log").split()
    names = [name for name, _ticks in itertools.groupby(ticks)]
    assert len(names) == len(set(names)), names[:10]
    return [name.partition("-")[0] for name in names]


def job_runs(notes):
    notes.site.on_host("systemctl start platform-job-nightly; journalctl --sync")
    return notes.site.on_host("journalctl --unit=platform-job-nightly").count("the job has run")


def test_a_release_doubles_no_tick(notes):
    before = processes(notes)
    notes.edit(lambda apps: apps["clock"]["env"].update(VERSION="two"))
    notes.machine.commit(notes.directory)
    notes.corrente("deploy", "clock")
    assert processes(notes) == [*before, "two"] and set(before) == {"one"}


def test_a_deployment_takes_it_from_a_host_that_is_gone(notes):
    before, runs = processes(notes), job_runs(notes)
    record = json.loads(notes.site.on_host(f"cat {RECORD}"))
    record["generation"] += 1
    for name in ("clock", "nightly"):
        record["apps"][name]["active"] = "gone"
    notes.site.on_host(f"printf %s {shlex.quote(json.dumps(record))} > {RECORD}")
    assert job_runs(notes) == runs > 0
    assert "its host gone does not answer" in notes.refused("status")

    # Any run makes the member a standby, which is healthy, and in which an operator's command still runs.
    notes.corrente("deploy", "other")
    support.wait_for("a standby", lambda: "is a standby" in notes.said("logs", "clock"), 60)
    assert notes.corrente("run", "clock", "--", "echo", "mine").stdout.split() == [b"mine"]
    assert processes(notes) == before

    assert "clock moves from gone to node1." in notes.said("deploy")
    assert processes(notes) == [*before, "two"] and job_runs(notes) > runs
    notes.corrente("status", "clock")
