# SPDX-License-Identifier: GPL-3.0-or-later
"""Which recovery point a rollback takes. Runs are named r1, r2 and so on, and each deploys the release of its name."""

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App, Desired
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import sharing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.answers import ProgramAnswer
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.desired import adoption
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.record import Record
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import Run
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.sequences import with_data
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.turns import points

GROUP = {"apps": ["web"], "data": {"postgresql": ["web"]}}


def point(number, left, coming="new", **more):
    releases = {"sets": {"web": f"r{left}"}, "coming": {"web": coming}}
    return {**GROUP, **releases, "name": f"r{number}", "began": number, "time": number, "problems": [], **more}


def member(good, undone=""):
    proven, left = ([{"set": f"r{each}", "release": f"r{each}"} for each in sets] for sets in (good, undone))
    return {"a": {"current": f"r{good[0]}", "proven": proven, "kept": left + proven}}


def choose(known, reported, name, group=GROUP):
    apps = {app: adoption.adopted(told, is_app=True) for app, told in reported.items() if all(told.values())}
    return with_data.choose("web", group, known, reported, Desired(apps=apps), name)


ROLLED_BACK = [point(3, 2, returned_to="r2", undo="r3"), point(2, 1)]
CHOICES = {
    "the last release": ([point(3, 2), point(2, 1)], member("321"), "", "r3 r2", "00:00:03Z until now"),
    "a failed migration": ([point(3, 2), point(2, 1)], member("21"), "", "r3 r2", "keeps its release"),
    "a repeated rollout": ([point(3, 1), point(2, 1)], member("31"), "", "r2 r1", "set aside"),
    "a corrected release": ([point(3, 1, "fixed", first="r2"), point(2, 1)], member("31"), "", "r2 r1", "--point: r3"),
    "one of format version 5": ([point(3, 1, "fixed"), point(2, 1)], member("31"), "", "r3 r1", "set aside"),
    "after a plain rollback": ([point(2, 1)], member("1", "2"), "", "r2 r1", "keeps its release"),
    "an older point": ([point(3, 2), point(2, 1)], member("321"), "r2", "r2 r1", "set aside"),
    "a killed rollback": (ROLLED_BACK, member("21"), "r2", "r2 r1", "set aside"),
    "a complete rollback": (ROLLED_BACK, member("1", "2"), "", "r2 r1", "already. To undo that, add --point r3"),
    "its undo": (ROLLED_BACK, member("1", "2"), "r3", "r3 r2", "set aside"),
    "deployed again": ([point(4, 1), *ROLLED_BACK], member("41"), "", "r4 r1", "set aside"),
}


@pytest.mark.parametrize(("known", "members", "name", "expected", "said"), CHOICES.values(), ids=CHOICES)
def test_the_point_and_the_release(known, members, name, expected, said):
    choice = choose(known, {"web": members}, name)
    assert [choice["point"]["name"], choice["releases"]["web"]["a"]] == expected.split()
    assert said in choice["text"] and choice["done"] == ("already" in said)


@pytest.mark.parametrize(
    ("known", "members", "name", "said"),
    [
        ([point(2, 1, apps=["blog"])], member("21"), "", "web has no recovery point"),
        ([point(2, 1)], member("321"), "", "last release of web has no recovery point"),
        (ROLLED_BACK, member("41"), "", "last release of web has no recovery point"),
        ([point(3, 1), point(2, 1, problems=["down"])], member("31"), "", "down. Choose one with --point: r3"),
        ([point(2, 1)], member("21"), "r9", "is 'r9'. Accepted"),
        (ROLLED_BACK, member("543"), "r3", "no longer has the release r2"),
        ([point(2, 1)], {"a": None}, "", "releases on a cannot be read"),
    ],
)
def test_refusals(known, members, name, said):
    with pytest.raises(with_data.Refusal, match=said):
        choose(known, {"web": members}, name)


def test_only_data_of_both_times_go_back_with_all_who_use_them_today():
    group = {"apps": ["web", "worker", "young"], "data": {"postgresql": ["web", "added"]}}
    reported = {"web": member("21"), "worker": member("31"), "young": member("4")}
    choice = choose([point(2, 1, data={"postgresql": ["web", "left"]})], reported, "", group)
    assert choice["point"]["data"] == GROUP["data"] and "lacks them: postgresql (added)" in choice["text"]
    assert [hosts["a"] for hosts in choice["releases"].values()] == ["r1", "r1", "r4"]


def test_who_shares_data():
    entry = {"image": "same", "hosts": "app", "port": 80}
    apps = {**dict.fromkeys(("worker", "blog", "plain"), entry), "web": {**entry, "uses": ["db"]}}
    apps["db"] = {**entry, "stateful": True}
    catalog = with_applications([], apps, "roles/app", {"app": ["a"]}, {}, "")[0]
    owned = {"web": ["web/a"], "worker": ["web/a"], "db": ["db/a"], "blog": ["blog/a"], "plain": []}
    found = sharing.groups(catalog, {app: [{"tier": "volumes", "name": one} for one in owned[app]] for app in owned})
    assert found["worker"] == {"apps": ["db", "web", "worker"], "data": {"volumes": ["db/a", "web/a"]}}
    assert found["blog"]["apps"] == ["blog"] and "plain" not in found


@pytest.mark.parametrize(
    ("result", "cause"),
    [
        (None, "no group backup"),
        ({"lost": True}, "cannot be reached"),
        ({"stdout": "", "msg": "sh: 1: platform-backup: not found\n"}, "site.yml"),
        ({"stdout": "usage:\r\nerror: argument command: invalid choice: 'point'\r\n"}, "invalid choice"),
        ({"stdout": '{"problems": ["volumes: FULL"]}'}, "volumes: FULL"),
    ],
)
def test_the_warning_without_a_point(result, cause):
    note = points.note("web", result and ProgramAnswer(result))
    assert note.startswith("Warning: web") and cause in note


@pytest.mark.parametrize(("first", "second"), [("web", "web worker"), ("web worker", "web"), ("worker", "web")])
def test_an_attempt_of_one_tier_counts_like_one_of_all(first, second):
    apps = {app: App(set="r1", attempt="r2" * (app in first)) for app in ("web", "worker")}
    shared = dict.fromkeys(apps, {**GROUP, "apps": list(apps)})
    catalog = {app: {"hosts": []} for app in apps}
    run = Run(catalog, {}, Record({"run": "r3"}, sharing=shared, desired=Desired(apps=apps)))
    made = [{**points.before_rollout(run, second.split()[0]), "time": 3}, point(2, 1)]
    assert with_data.latest(made, {})["name"] == "r2" and with_data.attempts(made) == made
