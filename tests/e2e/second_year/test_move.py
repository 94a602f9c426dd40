# SPDX-License-Identifier: GPL-3.0-or-later
"""A platform with PostgreSQL, Redis and a volume moves, while its clients keep the first server's address."""

import json
import re
import subprocess

import pytest

from harness import noting_site, support, user_project

pytestmark = pytest.mark.long
HOSTS = {"move1": 212, "move2": 213}
FIRST, SECOND = HOSTS
LOG = support.OUTPUT / "move.log"


@pytest.fixture(scope="module")
def notes():
    with user_project.project("move", 2, "", HOSTS, resumable=True) as project:
        made = noting_site.Notes(project, [FIRST])
        made.reads = made.writes = 1
        if not project.inventory().exists():
            made.init()
            made.corrente("deploy")
        yield made


def on(host, command):
    words = ["docker", "exec", f"{support.LAB}-{host}", "sh", "-c", command]
    return subprocess.run(words, capture_output=True, text=True, timeout=120).stdout.strip()


def phase_of(host):
    return json.loads(on(host, "cat /var/lib/platform-move/leaving.json") or "{}").get("phase")


def tiers_on(host):
    return set(on(host, """docker ps --format '{{.Label "novacorrente.tier"}}'""").split())


def holds(host):
    return on(host, "cat /srv/platform/edge/run/haproxy/move") == "hold"


def kill_when(notes, what, has_come, *words):
    with LOG.open("wb") as log, notes.started(*words, stdout=log, stderr=log) as process:
        support.wait_for(what, lambda: process.poll() is not None or has_come(), user_project.SECONDS, 0.5)
        assert process.poll() is None, f"The command ended before {what}: {LOG.read_text()[-3000:]}"
        support.kill(process)


def test_a_move_whose_controller_is_killed_in_each_phase(notes):
    old, new = notes.project.addresses
    notes.corrente("backups", "--now")
    oldest = json.loads(notes.corrente("backups", "--json").stdout)["redis"]["points"][-1]
    notes.machine.commit(notes.directory)
    teammate = notes.clone("Bea")
    phases = {
        "the servers are connected": lambda: "Let the old server log in" in LOG.read_text(),
        "the new server is being prepared": lambda: "Keep alerts, jobs and backups off" in LOG.read_text(),
        "the data are being copied": lambda: "Copying the data" in LOG.read_text() and on(FIRST, "pgrep rsync"),
        "requests are held": lambda: "Switching" in LOG.read_text() and holds(FIRST),
    }
    with notes.unnoticed("a move with a killed controller"):
        for what, has_come in phases.items():
            kill_when(notes, what, has_come, "move", new)
            if what == "the data are being copied":
                assert f"still on {old}" in notes.refused("deploy") and tiers_on(SECOND) == {"edge"}
        support.wait_for("the switch ends by itself", lambda: phase_of(FIRST) == "forwarding", 300)
        assert on(SECOND, "systemctl is-active platform-backup@postgresql.timer") == "active"
        kill_when(notes, "the new server is being checked", lambda: "Validation:" in LOG.read_text(), "move")
        notes.corrente("move")
        notes.site.hosts = [SECOND]
    assert tiers_on(FIRST) == {"edge"}
    assert f"has moved to {new}" in teammate.refused("deploy")
    assert json.loads(notes.corrente("backups", "--now", "--json").stdout)["redis"]["points"][-1] == oldest
    notes.corrente("status")


def test_forwarded_clients_notice_no_release(notes):
    version = notes.commit()
    with notes.unnoticed("a release behind the old server"):
        notes.corrente("deploy")
    assert notes.version() == version


def test_a_switch_that_is_killed_on_its_server_falls_back(notes):
    with notes.unnoticed("a killed switch"), notes.started("move", "--back") as process:
        support.wait_for("the start", lambda: process.poll() is not None or "postgresql" in tiers_on(FIRST), 900, 2)
        on(SECOND, "systemctl kill --signal=KILL platform-move@switch.service")
        shown = process.communicate(timeout=600)[0].decode()
    assert "stays on the old server" in shown, shown
    assert tiers_on(FIRST) == {"edge"} and phase_of(SECOND) == "copying"


def test_the_way_back_keeps_what_was_written_meanwhile(notes):
    with notes.unnoticed("the way back"):
        shown = notes.corrente("move").stdout.decode()
        notes.site.hosts = [FIRST]
        notes.corrente("move", "--finish")
    print(re.search("Requests were held.*", shown)[0])
    assert tiers_on(SECOND) == {"edge"} and not on(FIRST, "getent passwd platform-move")
    assert notes.machine.run("git", "grep", "--fixed-strings", notes.project.addresses[1]) == (1, "")
    notes.corrente("backups", "--now")
    notes.corrente("playbook", "restore_drill")
    notes.corrente("status")
