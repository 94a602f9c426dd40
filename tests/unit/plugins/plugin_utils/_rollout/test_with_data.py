# SPDX-License-Identifier: GPL-3.0-or-later
"""Which recovery point a rollback takes. Runs are named r1, r2 and so on, and each deploys the release of its name."""

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.tier import with_applications
from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup import sharing
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout import points, with_data

GROUP = {"apps": ["web"], "data": {"postgresql": ["web"]}}


def point(number, left, coming="new", **more):
    releases = {"sets": {"web": f"r{left}"}, "coming": {"web": coming}}
    return {**GROUP, **releases, "name": f"r{number}", "began": number, "time": number, "problems": [], **more}


def member(good, undone=""):
    proven, left = ([{"set": f"r{each}", "release": f"r{each}"} for each in sets] for sets in (good, undone))
    return {"a": {"current": f"r{good[0]}", "proven": proven, "kept": left + proven}}


ROLLED_BACK = [point(3, 2, returned_to="r2", undo="r3"), point(2, 1)]
CHOICES = {
    "the last release": ([point(3, 2), point(2, 1)], member("321"), "", False, "r3 r2", "00:00:03Z until now"),
    "a failed migration": ([point(3, 2), point(2, 1)], member("21"), "", False, "r3 r2", "keeps its release"),
    "a repeated rollout": ([point(3, 1), point(2, 1)], member("31"), "", False, "r2 r1", "set aside"),
    "a corrected release": ([point(3, 1, "fixed"), point(2, 1)], member("31"), "", False, "r3 r1", "--point: r2"),
    "after a plain rollback": ([point(2, 1)], member("1", "2"), "", False, "r2 r1", "keeps its release"),
    "an older point": ([point(3, 2), point(2, 1)], member("321"), "r2", False, "r2 r1", "set aside"),
    "a killed rollback": (ROLLED_BACK, member("21"), "", True, "r2 r1", "set aside"),
    "a complete rollback": (ROLLED_BACK, member("1", "2"), "", False, "r2 r1", "already. To undo that, add --point r3"),
    "its undo": (ROLLED_BACK, member("1", "2"), "r3", False, "r3 r2", "set aside"),
    "deployed again": ([point(4, 1), *ROLLED_BACK], member("41"), "", False, "r4 r1", "set aside"),
}


@pytest.mark.parametrize(("known", "members", "name", "held", "expected", "said"), CHOICES.values(), ids=CHOICES)
def test_the_point_and_the_release(known, members, name, held, expected, said):
    choice = with_data.choose("web", GROUP, known, {"web": members}, name, held)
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
        (ROLLED_BACK, member("541"), "r3", "no longer has the release r2"),
        ([point(2, 1)], {"a": None}, "", "releases on a cannot be read"),
    ],
)
def test_refusals(known, members, name, said):
    with pytest.raises(with_data.Refusal, match=said):
        with_data.choose("web", GROUP, known, {"web": members}, name, False)


def test_only_data_of_both_times_go_back_with_all_who_use_them_today():
    group = {"apps": ["web", "worker", "young"], "data": {"postgresql": ["web", "added"]}}
    reported = {"web": member("21"), "worker": member("31"), "young": member("4")}
    choice = with_data.choose("web", group, [point(2, 1, data={"postgresql": ["web", "left"]})], reported, "", False)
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
        ({"stdout": "usage:\r\nerror: argument command: invalid choice: 'point'\r\n"}, "site.yml"),
        ({"stdout": '{"problems": ["volumes: FULL"]}'}, "volumes: FULL"),
    ],
)
def test_the_warning_without_a_point(result, cause):
    assert points.note("web", result).startswith("Warning: web") and cause in points.note("web", result)


@pytest.mark.parametrize(
    ("first", "second", "chosen"),
    [("web", "web worker", "r2"), ("web worker", "web", "r2"), ("worker", "web", "r3")],
)
def test_an_attempt_of_one_tier_counts_like_one_of_all(first, second, chosen):
    hosts = {app: {"node1": {"proven": [{"set": "r1"}]}} for app in ("web", "worker")}
    made = []
    for name, apps in (("r3", second.split()), ("r2", first.split())):
        made.append({"name": name, "sets": dict.fromkeys(apps, "r1"), "coming": dict.fromkeys(apps, "new")})
    assert with_data.latest(made, hosts)["name"] == chosen and with_data.attempts(made, hosts) == made
