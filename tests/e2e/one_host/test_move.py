# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/add-or-remove-a-host.md, while clients keep the first server's address.

The platform has MariaDB, a job for each minute, and a bucket. The new server admits only the user admin.
"""

import contextlib
import itertools
import json
import pathlib
import re
import subprocess
import tempfile

import pytest
from authority import Authority

from harness import bucket, one_host, orders, pages, support, user_project

pytestmark = pytest.mark.long

GUIDE, LOG = "docs/guides/add-or-remove-a-host.md", support.OUTPUT / "move.log"
FIRST, SECOND = one_host.HOST, next(iter(one_host.SPARE_HOSTS))


@contextlib.contextmanager
def prepare(notes):
    with tempfile.TemporaryDirectory() as folder:
        notes.authority = Authority(pathlib.Path(folder))
        with bucket.provider(notes, notes.authority) as place:
            bucket.add(notes, place)
            orders.add(notes)
            yield


def on(host, command):
    words = ["docker", "exec", f"{support.LAB}-{host}", "sh", "-c", command]
    return subprocess.run(words, capture_output=True, text=True, timeout=120).stdout.strip()


def phase_of(host):
    return json.loads(on(host, "cat /var/lib/platform-move/leaving.json") or "{}").get("phase")


def tiers_on(host):
    return set(on(host, """docker ps --format '{{.Label "novacorrente.tier"}}'""").split())


def holds(host):
    return on(host, "cat /srv/platform/edge/run/haproxy/move") == "hold"


def job_times(host, event):
    log = on(host, "journalctl --unit=platform-job-tick.service --output=cat")
    return [float(time) for time in re.findall(rf"job {event} ([0-9.]+)", log)]


def servers_of_the_job(*hosts):
    """In the order in which it has run on them, once it has stored another row on the last one."""
    before = job_times(hosts[-1], "stored")
    support.wait_for(f"a run of the job on {hosts[-1]}", lambda: job_times(hosts[-1], "stored") != before, 180, 2)
    events = sorted((time, host) for host in hosts for event in ("began", "stored") for time in job_times(host, event))
    return [host for host, _events in itertools.groupby(host for _time, host in events)]


def kill_when(notes, what, has_come, *words):
    with LOG.open("wb") as log, notes.started(*words, stdout=log, stderr=log) as process:
        support.wait_for(what, lambda: process.poll() is not None or has_come(), user_project.SECONDS, 0.5)
        assert process.poll() is None, f"The command ended before {what}: {LOG.read_text()[-3000:]}"
        support.kill(process)


def test_the_container_of_the_preflight_finds_a_closed_port(notes):
    rule = {"name": "echo_1", "containers": True, "protocol": "tcp", "to": "", "ports": [7]}
    given = {"address": notes.site.address, "rules": [rule], "tiers": ["echo"]}
    words = ["ansible", "all", "-i", "inventories/prod", "-m", "novacorrente.platform._container_test"]
    collections = str(support.REPO / ".ansible/collections")
    _code, shown = notes.machine.run(*words, "-a", json.dumps(given), ANSIBLE_COLLECTIONS_PATH=collections)
    assert "CONTAINER_CANNOT_REACH_HOST" in shown and "CONTAINER_SIGNAL_DENIED" not in shown, shown
    assert "container-test" not in on(FIRST, "docker ps --all; docker images; docker network ls")


def test_a_move_fails_no_request_although_its_controller_is_killed(notes):
    new = one_host.rent_server(notes, "admin")
    bucket.trust(notes.authority, SECOND)
    assert servers_of_the_job(FIRST) == [FIRST]
    notes.reads = notes.writes = 1
    notes.corrente("backups", "--now")
    oldest = json.loads(notes.corrente("backups", "--json").stdout)["redis"]["points"][-1]
    teammate, move = notes.clone("Bea"), pages.command(GUIDE, "move admin@").replace("203.0.113.9", new)
    with orders.unnoticed(notes, "a move with a killed controller"):
        kill_when(
            notes, "requests are held", lambda: "Switching" in LOG.read_text() and holds(FIRST), *move.split()[1:]
        )
        support.wait_for("the switch ends by itself", lambda: phase_of(FIRST) == "forwarding", 300)
        notes.corrente("move")
        notes.site.hosts = [SECOND]
    assert servers_of_the_job(FIRST, SECOND) == [FIRST, SECOND]
    assert tiers_on(FIRST) == {"edge"} and f"has moved to {new}" in teammate.refused("deploy")
    assert json.loads(notes.corrente("backups", "--now", "--json").stdout)["redis"]["points"][-1] == oldest
    notes.corrente("status")


def test_moving_back_keeps_what_was_written_meanwhile(notes):
    with orders.unnoticed(notes, "the move back"):
        notes.type(pages.command(GUIDE, "move --back"))
        notes.site.hosts = [FIRST]
        notes.type(pages.command(GUIDE, "move --finish"))
    assert servers_of_the_job(SECOND, FIRST) == [FIRST, SECOND, FIRST]
    assert tiers_on(SECOND) == {"edge"} and not on(FIRST, "getent passwd platform-move")
    assert notes.machine.run("git", "grep", "--fixed-strings", notes.project.addresses[1]) == (1, "")
    notes.corrente("status")
