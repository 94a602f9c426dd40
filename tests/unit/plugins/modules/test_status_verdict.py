# SPDX-License-Identifier: GPL-3.0-or-later
"""`status`, the report of status.yml and `doctor` agree, from a host's files to the exit status."""

import datetime
import json
import pathlib
import shutil
from unittest import mock

import health_hosts
import pytest
from click.testing import CliRunner
from health_hosts import DAY, HOUR

from ansible_collections.novacorrente.platform.plugins.filter._status_report import status_report
from corrente import installation
from corrente.checks import OK, Check
from corrente.commands import doctor, status
from corrente.errors import Failure
from corrente.layout import Host, Layout, Tier
from corrente.project import Project
from corrente.remote import NotSetUp, Remote, Unreachable

TIERS = {"redis": Tier("redis", ["a"]), "backup": Tier("backup", ["a"], units=["restic-rest-server.service"])}
GONE = "GONE: The repository rest:https://a/redis does not answer: connection refused"
needs_systemd = pytest.mark.skipif(not shutil.which("systemd-analyze"), reason="needs systemd-analyze")


def daily(hours_ago):
    return f"{datetime.datetime.now(datetime.UTC) - datetime.timedelta(hours=hours_ago):%H:%M} UTC"


CASES = {
    "a failing backup": ({"ran": 10, "problem": GONE}, f"The backup of redis fails: {GONE}. The last one is of"),
    "a first backup that fails": ({"backup": None, "ran": 10, "problem": GONE, "timers": 90}, "There is none yet."),
    "a killed backup": ({"failed": {"@redis": 10}}, "fails: see `journalctl -u platform-backup@redis`"),
    "an overdue backup": ({"backup": HOUR + 120}, "The backup of redis is overdue."),
    "runs that save nothing new": ({"backup": 2 * HOUR, "ran": 10, "timers": 120}, "is overdue."),
    "no backup long after a boot": ({"backup": DAY, "timers": 1200}, "is overdue."),
    "no backup ever": ({"backup": None, "timers": 2 * HOUR}, "is overdue. There is none yet."),
    "stopped timers": ({"timers": None}, "The backups of redis are stopped."),
    "a failed drill": ({"drill": ["shop does not work\non it"]}, "has failed: shop does not work on it."),
    "a drill that has crashed": ({"drill": [], "failed": {"-drill": 60}}, "The last drill has failed"),
    "a stopped member": ({"container": "exited"}, "Not healthy: redis."),
    "certificates that nobody checks": ({"certificates": 2 * DAY}, "certificates were last checked"),
    "no drill yet": ({}, ""),
    "a drill that has passed": ({"drill": []}, ""),
    "a drill that has passed after a failed one": ({"drill": [], "failed": {"-drill": 2 * DAY}}, ""),
    "a backup just within the RPO": ({"backup": HOUR - 120}, ""),
    "a failure before the last backup": ({"failed": {"@redis": 600}}, ""),
    "a failure before the backup of another host": ({"backup": DAY, "problem": GONE, "peer": 60}, ""),
    "a platform that was just deployed": ({"backup": None, "timers": 30}, ""),
    "a host that has just booted": ({"backup": 3 * DAY, "certificates": 3 * DAY, "timers": 30}, ""),
}
DAILY = [
    (21, 21, ""),
    # The backup reaches to a minute before its time, or is being made.
    (21 + 1 / 60, 21, ""),
    (24.25, 0.25, ""),
    (26, 2, "is overdue."),
]


@pytest.fixture
def corrente(tmp_path, monkeypatch):
    """Runs a verb. Of `doctor`, only the check of the platform's health is real."""
    (tmp_path / "inventories/prod").mkdir(parents=True)
    project, layout = Project(tmp_path, "prod"), Layout({"a": Host("a", [], ""), "b": Host("b", [], "")}, dict(TIERS))
    monkeypatch.setattr(Remote, "ask", health_hosts.answer)
    monkeypatch.setattr(installation, "load_ansible", lambda: None)
    monkeypatch.setattr("corrente.project.chosen", lambda: project)
    monkeypatch.setattr(status, "layout_of", lambda _project: layout)
    stubs = {"layout_of": layout, "chosen": project, "find_root": tmp_path, "controller": []}
    for name, result in {**stubs, "pushed": Check(OK, ""), "login": Check(OK, "")}.items():
        monkeypatch.setattr(doctor, name, mock.Mock(return_value=result))
    for name in ("Inventory", "site_checks", "losses", "playbooks", "shutil"):
        monkeypatch.setattr(doctor, name, mock.MagicMock())

    def run(verb, *words):
        command = {"status": status.status_command, "doctor": doctor.doctor_command}[verb]
        return CliRunner().invoke(command, words, catch_exceptions=False)

    run.layout = layout
    return run


def assert_all_forms_say(cause, root, corrente, run_module):
    for verb in ("status", "doctor"):
        done = corrente(verb)
        assert (done.exit_code, cause in done.output) == (bool(cause), True), done.output
        done = corrente(verb, "--json")
        # Outside a process of its own, the other lines of `doctor` come before the document.
        document = json.loads(done.stdout[done.stdout.index("{\n") :])
        assert (done.exit_code, document["ok"]) == (bool(cause), not cause)
    seen = run_module("_status", tiers=["redis"], root=str(root), backups=str(root / "backup"), backup_place=1)
    gates = {"redis": {"verdict": "pass"}}
    full = status_report({"a": seen["tiers"]}, {"redis": ["a"]}, gates, reports={"a": seen["report"]})
    assert (full["ok"], bool(full["problems"])) == (not cause, bool(cause)) and cause in full["text"]
    assert full["text"].endswith("Everything is healthy.") == (not cause)


@pytest.mark.parametrize(("host", "cause"), CASES.values(), ids=CASES)
def test_all_forms_agree(tmp_path, monkeypatch, corrente, run_module, host, cause):
    assert_all_forms_say(cause, health_hosts.build(tmp_path, monkeypatch, **host), corrente, run_module)


@needs_systemd
@pytest.mark.parametrize("zone", ["UTC", "America/Sao_Paulo"])
@pytest.mark.parametrize(("age", "due", "cause"), DAILY)
def test_a_daily_schedule(tmp_path, monkeypatch, corrente, run_module, zone, age, due, cause):
    monkeypatch.setenv("TZ", zone)
    root = health_hosts.build(tmp_path, monkeypatch, backup=age * HOUR, schedule=daily(due))
    assert_all_forms_say(cause, root, corrente, run_module)


def test_the_status_of_one_tier_leaves_out_backups_and_drills(tmp_path, monkeypatch, corrente):
    health_hosts.build(tmp_path, monkeypatch, problem=GONE, drill=["wrong"])
    assert (corrente("status").exit_code, corrente("status", "redis").exit_code) == (1, 0)


def test_a_backup_host_that_does_not_answer_is_not_healthy(tmp_path, monkeypatch, corrente):
    def ask(remote, *words, **request):
        if remote.host.name == "b":
            raise Unreachable("SSH cannot reach b")
        return health_hosts.answer(remote, *words, **request)

    health_hosts.build(tmp_path, monkeypatch)
    corrente.layout.tiers["backup"] = Tier("backup", ["b"], units=["restic-rest-server.service"])
    monkeypatch.setattr(Remote, "ask", ask)
    done = corrente("status")
    assert (done.exit_code, "SSH cannot reach b" in done.output) == (1, True)
    assert not status_report({}, {}, {}, reports={"b": {}})["ok"]


def test_doctor_passes_before_the_first_deployment(monkeypatch, corrente):
    monkeypatch.setattr(Remote, "ask", mock.Mock(side_effect=NotSetUp("a is not set up for this command yet.")))
    done = corrente("doctor")
    assert (done.exit_code, "ok      The platform is not deployed yet" in done.output) == (0, True)
    assert corrente("status").exit_code == 1


@pytest.mark.parametrize(
    ("host", "code", "said"),
    [({}, 0, "warning Not deployed yet: shop"), ({"problem": GONE}, 1, GONE), ({"container": "exited"}, 1, "exited")],
)
def test_doctor_before_the_deployment_of_a_new_application(tmp_path, monkeypatch, corrente, host, code, said):
    health_hosts.build(tmp_path, monkeypatch, **host)
    corrente.layout.tiers["shop"] = Tier("shop", ["a"], is_application=True)
    done = corrente("doctor")
    assert (done.exit_code, said in done.output) == (code, True), done.output


@pytest.mark.parametrize(("is_reported", "said"), [(True, "Not everything is healthy."), (False, "has failed")])
def test_the_full_status_blames_its_playbook_only_if_there_is_no_report(monkeypatch, corrente, is_reported, said):
    def play(_project, _name, status_file, **_options):
        if is_reported:
            pathlib.Path(status_file).write_text('{"ok": false}')
        raise Failure("The playbook status has failed.", status=2)

    monkeypatch.setattr(status.playbooks, "play", play)
    done = corrente("status", "--full")
    assert (done.exit_code, said in done.output) == (1, True)
