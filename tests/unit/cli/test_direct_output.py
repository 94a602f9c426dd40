# SPDX-License-Identifier: GPL-3.0-or-later
"""What the direct driver says of a release."""

import re
from unittest import mock

import pytest
from ansible import constants

from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Change
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import timeline
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver import display
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.playbook_display import DetailedDisplay
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.kinds import Gate
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.requests import Progress
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.model import MEMBER, REVERT, HostStep, Turn
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning import plan_text
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.steps import steps
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation import notices
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding
from corrente import builds, summary
from corrente.direct import defects, ending
from corrente.errors import Failure

DIGEST = "@sha256:" + "a" * 64


GATES = {"web": {"verdict": "pass", "margin": 1, "reasons": [], "observed": {}}}


@pytest.fixture(autouse=True)
def own_run(tmp_path, monkeypatch):
    monkeypatch.setattr(constants, "DEFAULT_LOCAL_TMP", str(tmp_path))


@pytest.mark.parametrize(
    ("reasons", "short", "shown"),
    [
        (["release 1 -> 2", "image app 3", "image app2 3"], ["", "image 3", "image 3"], "image 3"),
        (["release 1 -> 2"], [""], "release 1 -> 2"),
        (["x"], ["x" * 300], "x" * 97 + "..."),
        (["release 1 -> 2", "of an earlier version"], [], "release 1 -> 2; of an earlier version"),
    ],
)
def test_a_change_is_told_in_short(reasons, short, shown):
    changes = [vars(Change(*wordings)) for wordings in zip(reasons, short, strict=False)]
    staged = {"state": "changed", "reasons": reasons, "starts_first": True, **({"changes": changes} if short else {})}
    planned = plan({}, {"web": {"a": staged}}, GATES, {}, {})
    assert plan_text.short_lines(planned) == [f"web on a: {shown}"]
    assert planned["tiers"]["web"]["members"]["a"]["why"] == "; ".join(reasons)


@pytest.mark.parametrize(("image", "version"), [(f"r:5000/a:1.2{DIGEST}", "1.2"), (f"r:5000/a{DIGEST}", "a" * 12)])
def test_the_version_of_an_image(image, version):
    assert summary.version_of(image) == version


@pytest.mark.parametrize(
    ("answer", "said"),
    [
        ({"state": "current", "current": "r1"}, "a:1, as before"),
        ({"state": "current", "current": "r2"}, "a:2, changed by this run"),
        ({"state": "changed", "current": ""}, "two releases, since the switch has not ended"),
        ({"state": "new"}, "nothing"),
        ({"failed": True}, "unknown, since the host does not answer"),
    ],
)
def test_what_runs_after_a_failure(answer, said):
    assert ending.described({**answer, "release_images": {"r1": ["r/a:1"], "r2": ["r/a:2"]}}, "r1") == said


@pytest.mark.parametrize(
    ("succeeded", "rolled_out", "reported", "title"),
    [
        (True, True, {"good": True, "title": "Succeeded"}, "The rollout has not succeeded"),
        (True, True, {"good": False, "title": "the report"}, "the report"),
        (False, True, {"good": False, "title": "the report"}, "the verdict"),
        (False, False, {}, "The rollout has not succeeded"),
    ],
)
def test_an_error_never_begins_with_a_success(succeeded, rolled_out, reported, title):
    answers = {"succeeded": succeeded, "has_rolled_out": rolled_out, "ends": set(), "verdict": {"title": "the verdict"}}
    run = mock.Mock(**{f"{name}.return_value": answer for name, answer in answers.items()})
    assert ending.title_of_failure(run, reported) == title


def test_the_plan_keeps_its_notes_and_drops_its_table():
    changed = {"state": "changed", "reasons": ["image 1 -> 2"], "starts_first": True}
    members = {"web": {"node1": changed, "node2": changed}, "worker": {"node1": {"state": "current"}}}
    planned = plan({}, members, GATES, {}, {}, tests={"web": {"note": "its release test was skipped"}})
    planned = plan_text.with_notes(planned, ["web changes too, because it runs the migration of the code of worker."])
    assert plan_text.short_lines(planned) == [
        "web on node1, node2: image 1 -> 2",
        "web: its release test was skipped",
        "web changes too, because it runs the migration of the code of worker.",
    ]


def test_tiers_with_the_same_change_share_a_line():
    new = {"node1": {"state": "new", "reasons": ["nothing of this tier is running on the host"]}}
    assert plan_text.short_lines(plan({}, {"redis": new, "web": new}, {}, {}, {})) == ["redis, web on node1: start"]


def shown_by(kind, back_to="", staged=None, **of_turn):
    """The lines, the status lines and the timeline of a slow member's turn."""
    taken = [
        steps.Switch(tier="web", step="switch"),
        steps.LocalCanary(tier="web", step="canary", phase="after"),
        steps.Drain(tier="web", step="drain"),
    ]
    turn, controller = Turn(MEMBER, "web", ["a"], taken, replaces=True, **of_turn), mock.Mock()
    run = mock.Mock(back_to=back_to, record=mock.Mock(rollout={}), staged=lambda _tier, _host: staged)
    shown = kind(controller, run, 0, "")
    shown.show_status = mock.Mock()
    for step in taken:
        shown.progress(Progress(HostStep(turn, "a", step)))
        shown.waits([Gate("http_gate", {"tier": "web"}, host="a")] if step.step == "canary" else [])
        shown.progress(Progress(HostStep(turn, "a", step), {"notes": ["None failed."] if step.step == "canary" else []}))
    lines = [call.args[0].partition("] ")[2] for call in controller.echo.call_args_list]
    statuses = list(dict.fromkeys(call.args[0] for call in shown.show_status.call_args_list))
    return lines, statuses, [event["step"] for event in shown.events if event["event"] == "begin"]


def test_steps_go_to_the_status_line_and_keep_their_names_in_the_timeline():
    assert shown_by(display.Display) == (
        ["web a: the new release is live"],
        [
            "web on a: starting the release",
            "web on a: comparing the new release with the old one",
            "web on a: letting open requests finish",
        ],
        ["switch", "canary", "drain"],
    )


@pytest.mark.parametrize(("release", "named"), [("r1", "the old release"), ("r2", "its unchanged release")])
def test_a_release_that_a_rollback_keeps_is_not_called_old(release, named):
    assert shown_by(display.Display, "set", {"release": release, "current": "r2"})[0] == [f"web a: {named} is live"]


def test_a_rollback_has_a_line():
    lines, _statuses, begun = shown_by(display.Display, way=REVERT)
    assert (lines, begun) == (["web a: rolling back"], ["take back"])


def test_the_log_of_a_playbook_has_each_step():
    assert shown_by(DetailedDisplay)[0] == [
        "web a: switch",
        "web a: canary",
        "web a: still waiting for the gate",
        "None failed.",
        "web a: drain",
        "web a: the new release is live",
    ]


def test_the_probe_has_two_lines_however_much_it_has_noticed():
    kinds = [{"unmeasured": False, "requests": 50, "failed": 1, "announced": 1}] * 2
    report = {"kinds": kinds, "noticed": ["a: slower.", "b: slower."], "blind": ["c"], "directory": "r1"}
    assert display.measured(report) == [
        "a: slower. b: slower. Not measured from the beginning: c.",
        "Failed requests: 2 of 100 that the probe sent, 2 of them in the announced outage. Report: r1/report.html",
    ]


def test_a_turn_has_one_timeline_across_processes_and_tiers(tmp_path, monkeypatch):
    monkeypatch.setenv("PLATFORM_PROGRESS_PATH", str(tmp_path / "copy"))
    taken = [steps.Drain(tier=tier, step="drain") for tier in ("web", "web", "redis")]
    turn, run = Turn(MEMBER, "host", ["a"], taken), mock.Mock(record=mock.Mock(rollout={"run": "r1"}))
    moments = [*(Progress(HostStep(turn, "a", step)) for step in taken), Progress(HostStep(turn, "a", steps.End()), {})]
    for moment in moments:
        display.Display(mock.Mock(), run, 0, "").progress(moment)
    events = [(event["event"], event["tier"]) for event in timeline.events_of("r1")]
    assert events == [("begin", "web"), ("end", "web"), ("begin", "redis"), ("end", "redis")]
    assert timeline.events_of("r2") == []
    assert len((tmp_path / "copy").read_text().splitlines()) == 4


def test_a_warning_of_an_earlier_run_is_only_named(tmp_path):
    controller = mock.Mock(variables=lambda _host: {"inventory_dir": str(tmp_path)})
    controller.inventory.groups = {"all": ["a"]}
    (tmp_path / ".platform/notices").mkdir(parents=True)
    findings = [
        Finding("PROTECTION_OFF", "warning", "It is off.", fix="Turn it on."),
        Finding("ALERTS_NO_CHANNEL", "warning", "No channel."),
        Finding("EDGE_TOO_FEW_HOSTS", "warning", "One host.", accepted_risk=True),
    ]
    notices.marker(str(tmp_path), notices.name_of(findings[1])).touch()
    display.Display(controller, mock.Mock(dry=False), 0, "").findings(findings, "`doctor`")
    controller.echo.assert_called_once_with(
        "Warnings: ALERTS_NO_CHANNEL. `doctor` explains them.\nWarning PROTECTION_OFF: It is off. Turn it on.",
    )


def test_all_builds_share_a_line():
    before = {"web": "r/a:1", "job": None, "old": "r/c:1"}
    said = builds.outcome_of(before, {"web": "a:2", "job": "b:2", "old": "r/c:1"})
    assert said == "Built web 2, job 2. Unchanged: the image of old."
    assert builds.outcome_of({"wrong-job": None}, {"wrong-job": None}) == ""


def test_an_unexpected_error_names_the_way_out_and_a_traceback_without_values(tmp_path, monkeypatch):
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.delenv("CORRENTE_TRACEBACK", raising=False)
    secret = "hunter2"
    with pytest.raises(Failure) as raised, defects.reported("`corrente deploy --full`"):
        try:
            int(secret)
        except ValueError as error:
            raise KeyError(secret) from error
    (file,) = (tmp_path / "corrente").iterdir()
    message, saved = raised.value.message, file.read_text()
    assert str(file) in message and "Run `corrente deploy --full`" in message
    assert re.findall(r"(?m)^\w+Error$", saved) == ["ValueError", "KeyError"] and "int(secret)" in saved
    assert secret not in message + saved and file.stat().st_mode & 0o777 == 0o600
