# SPDX-License-Identifier: GPL-3.0-or-later
"""Which new releases are reported after their run, and for how long."""

import json
import os

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.times import iso
from ansible_collections.novacorrente.platform.plugins.module_utils._host import release_watch
from ansible_collections.novacorrente.platform.plugins.module_utils._host.release_watch import Sight, Watch
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.baseline import Baseline
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.counts import Count
from ansible_collections.novacorrente.platform.plugins.module_utils._pages.intent import Intent
from ansible_collections.novacorrente.platform.programs.watch import new_releases
from ansible_collections.novacorrente.platform.programs.watch.healing import Record

OLD, NEW = 1000, 9000
QUIET = [(OLD + 5, Sight("s1", OLD))]
CRASH = (NEW + 65, Sight("s2", NEW, restarted=NEW + 60))
ERRORS = (NEW + 65, Sight("s2", NEW, requests=100, errors=5))
# The checks, each with its time, and what is reported at the last one.
CASES = {
    "a crash": ([*QUIET, CRASH], ("restarts",)),
    "errors": ([*QUIET, ERRORS], ("errs",)),
    "a good release": ([*QUIET, (NEW + 65, Sight("s2", NEW, requests=100))], ()),
    "too few errors": ([*QUIET, (NEW + 65, Sight("s2", NEW, requests=4, errors=4))], ()),
    "too small a share": ([*QUIET, (NEW + 65, Sight("s2", NEW, requests=1000, errors=19))], ()),
    "a crash that the gate has seen": ([*QUIET, (NEW + 5, Sight("s2", NEW, restarted=NEW - 20))], ()),
    "a crash after ten minutes": ([*QUIET, (NEW + 700, Sight("s2", NEW, restarted=NEW + 690))], ()),
    "the one before crashed too": ([(OLD + 65, Sight("s1", OLD, restarted=OLD + 60)), CRASH], ()),
    "the one before only erred": ([(OLD + 65, Sight("s1", OLD, requests=9, errors=9)), CRASH], ("restarts",)),
    "the one before erred later": ([*QUIET, (OLD + 5000, Sight("s1", OLD, requests=9, errors=9)), ERRORS], ()),
    "the first release": ([CRASH], ()),
    "it stays reported": ([*QUIET, CRASH, (NEW + 3000, Sight("s2", NEW))], ("restarts",)),
    "but not for ever": ([*QUIET, CRASH, (NEW + 3700, Sight("s2", NEW))], ()),
    "a rollback": ([*QUIET, CRASH, (NEW + 200, Sight("s1", NEW + 100, requests=9, errors=9))], ()),
    "a fix": ([*QUIET, CRASH, (NEW + 200, Sight("s3", NEW + 100))], ()),
    "a new certificate is no release": ([*QUIET, (NEW + 65, Sight("s1", NEW, restarted=NEW + 60))], ()),
}


@pytest.mark.parametrize(("checks", "reported"), CASES.values(), ids=CASES)
def test_what_is_reported(checks, reported):
    watch = Watch()
    for now, sight in checks:
        watch = release_watch.updated(watch, sight, now)
    assert watch.reported(checks[-1][0]) == reported


@pytest.mark.parametrize(
    ("pages", "declared", "reported"),
    [
        pytest.param({"POST:/pay": (9, 0, 9)}, [], ("refuses",), id="a write that is refused"),
        pytest.param({"POST:/pay": (9, 0, 9)}, ["/pay"], (), id="on purpose"),
        pytest.param({"POST:/pay": (9, 9, 0)}, [], ("errs",), id="errors that the total hides"),
        pytest.param({"GET:/wp.php": (900, 0, 900), "GET:/me": (90, 0, 50)}, [], (), id="refusals as before"),
        pytest.param({"probe:/": (30, 30, 0)}, [], (), id="the replay of a cold release"),
    ],
)
def test_the_pages_are_compared_with_the_release_before(pages, declared, reported):
    old = {"GET:/": Count(5000), "GET:/me": Count(400, 0, 200), "POST:/pay": Count(60)}
    new = {"GET:/": Count(900), **{name: Count(*count) for name, count in pages.items()}}
    sight = Sight("s2", NEW, requests=1000, errors=sum(count.errors for count in new.values()))
    sight = release_watch.with_pages(sight, new, Baseline(counts=old, intent=Intent(declared)))
    watch = release_watch.updated(release_watch.updated(Watch(), QUIET[0][1], OLD), sight, NEW + 65)
    assert watch.reported(NEW + 65) == reported


def record_as_good(root, name, moment):
    path = root / "shop/proven.json"
    path.parent.mkdir(exist_ok=True)
    path.write_text(json.dumps([{"set": name, "release": f"of-{name}"}]))
    os.utime(path, (moment, moment))


def check(root, now, release, restarts=0, status="running", healed=(), errors=0):
    labels = {"novacorrente.app": "shop", "novacorrente.release": release, "com.docker.compose.project": "shop-b"}
    state = {"Status": status, "StartedAt": iso(now - 1)}
    containers = {"shop/app": {"Config": {"Labels": labels}, "State": state, "RestartCount": restarts}}
    records, proxies = {"shop/app": Record(restarts=healed)}, {"shop-b": {"requests": 20, "errors": errors}}
    return [sample.labels["how"] for sample in new_releases.check(str(root), containers, records, proxies, now)]


@pytest.mark.parametrize(
    ("seen", "reported"),
    [
        pytest.param({"restarts": 1}, ["restarts"], id="the engine has restarted it"),
        pytest.param({"status": "restarting"}, ["restarts"], id="the engine waits to restart it"),
        pytest.param({"healed": [NEW + 50]}, ["restarts"], id="the healer has restarted it"),
        pytest.param({"errors": 20}, ["errs"], id="its proxy counts errors"),
        pytest.param({}, [], id="a boot"),
        pytest.param({"restarts": 1, "release": "of-s3"}, [], id="the next rollout has begun"),
    ],
)
def test_the_healer_and_status_report_the_same_until_a_rollback(tmp_path, seen, reported):
    record_as_good(tmp_path, "s1", OLD)
    check(tmp_path, OLD + 5, "of-s1")
    record_as_good(tmp_path, "s2", NEW)
    assert check(tmp_path, NEW + 65, **{"release": "of-s2", **seen}) == reported
    assert list(release_watch.reports(str(tmp_path), NEW + 70)) == ["shop"] * len(reported)
    record_as_good(tmp_path, "s1", NEW + 80)
    assert release_watch.reports(str(tmp_path), NEW + 81) == {}
