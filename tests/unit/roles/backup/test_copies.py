# SPDX-License-Identifier: GPL-3.0-or-later
"""The decisions of platform-copy."""

import dataclasses
import types

import pytest

from ansible_collections.novacorrente.platform.programs.backup_base.settings import Failure
from ansible_collections.novacorrente.platform.programs.copies import gateway, locks, mongodb, place, postgresql, previews, results, verdict

LIMITS = {"max_lock_seconds": 2, "safe_rollback": True}
LOCK = {"seconds": 2.5, "table": "orders", "kind": "writes", "statement": "CREATE INDEX"}
CRASHED = {"problem": "ended with status 1\nschema is too new", "answers": {}}


def checked(status=200, problem="", seconds=0.01):
    return {"problem": "", "answers": {"/": {"status": status, "seconds": seconds, "problem": problem}}}


def measured(**changes):
    good = verdict.Measured("shop", "r/shop:1", "r/shop:2", migration_seconds=1, before=checked(), after=checked(), new=checked())
    return dataclasses.replace(good, **changes)


@pytest.mark.parametrize(
    ("changes", "limits", "expected"),
    [
        ({}, {}, []),
        ({"migration_problem": "ended with status 1", "lock": LOCK, "after": None, "new": None}, {}, ["MIGRATION_FAILED"]),
        ({"lock": LOCK}, {}, ["LOCK_TOO_LONG"]),
        ({"lock": LOCK}, {"max_lock_seconds": 3}, []),
        ({"after": checked(500, "status 500"), "failed_requests": 3}, {}, ["ROLLBACK_UNSAFE"]),
        ({"after": checked(200, "lacks a text")}, {}, ["ROLLBACK_UNSAFE"]),
        ({"after": checked(404)}, {}, ["ROLLBACK_UNSAFE"]),
        ({"after": CRASHED}, {}, ["ROLLBACK_UNSAFE"]),
        ({"after": CRASHED, "failed_requests": 3}, {"safe_rollback": False}, []),
        ({"failed_requests": 1}, {}, ["REQUESTS_FAILED"]),
        ({"before": CRASHED, "after": None}, {}, ["ROLLBACK_UNKNOWN"]),
        ({"before": checked(500, "status 500"), "after": checked(500, "status 500")}, {}, ["ROLLBACK_UNKNOWN"]),
        ({"before": checked(200, "lacks a new text"), "after": checked(200, "lacks a new text")}, {}, []),
        ({"before": None, "after": None}, {}, []),
        ({"new": CRASHED}, {"safe_rollback": False}, ["RELEASE_FAILED"]),
        ({"new": checked(200, "lacks a text")}, {}, ["RELEASE_FAILED"]),
    ],
)
def test_findings(changes, limits, expected):
    assert list(verdict.findings(measured(**changes), LIMITS | limits)) == expected
    assert verdict.report(measured(**changes), LIMITS | limits).splitlines()[-1].startswith("Failed" if expected else "Passed")


@pytest.mark.parametrize(
    ("new", "expected"),
    [(checked(302), ["GET /: status 200 -> 302"]), (checked(seconds=0.3), ["GET /: 10 ms -> 300 ms"]), (checked(seconds=0.04), [])],
)
def test_differences(new, expected):
    assert verdict.differences(checked()["answers"], new["answers"]) == expected


def test_the_longest_lock_has_its_slowest_statement_and_ends_when_it_is_released():
    found = locks.Locks()
    for now, statement in enumerate(["ALTER", "UPDATE\n  a", "UPDATE a", "COMMIT", "", "ALTER", "ALTER"]):
        found.add([locks.Seen("1/1", "a", "writes", statement)] if statement else [], now)
    assert found.longest == {"seconds": 3, "table": "a", "kind": "writes", "statement": "UPDATE a"}


@pytest.mark.parametrize(
    ("relation", "mode", "statement", "kinds"),
    [
        (1, "AccessExclusiveLock", "ALTER TABLE", ["reads and writes"]),
        (1, "ShareUpdateExclusiveLock", "CREATE INDEX CONCURRENTLY", []),
        (2, "AccessExclusiveLock", "CREATE TABLE", []),
        (1, "RowExclusiveLock", "INSERT INTO a (updated)", []),
        (1, "RowExclusiveLock", "update a", [postgresql.ROWS]),
    ],
)
def test_locks_of_postgresql(relation, mode, statement, kinds):
    assert [seen.kind for seen in postgresql.blocking([("1/1", relation, mode, statement)], {1: "a"}, set())] == kinds


@pytest.mark.parametrize(("name", "mode", "tables"), [("shop.$cmd", "W", ["a"]), ("shop.a", "w", []), ("config.a", "W", [])])
def test_locks_of_mongodb(name, mode, tables):
    operation = {"opid": 1, "ns": name, "locks": {"Global": "w", "Collection": mode}, "command": {"collMod": "a"}}
    assert [seen.table for seen in mongodb.blocking([operation], "shop")] == tables


@pytest.mark.parametrize(("address", "port"), [("192.0.2.1", 5432), ("127.0.0.1", 25), ("169.254.0.9", 80)])
def test_outgoing_does_not_lead_to_the_platform(address, port):
    recipe = types.SimpleNamespace(app="shop", outgoing={"a.example": [port]}, closed={"192.0.2.1": [5432]})
    with pytest.raises(Failure, match="outside the platform"):
        gateway.outgoing_ways(recipe, lambda _name: address)
    assert gateway.outgoing_ways(recipe, lambda _name: "192.0.2.2")["a.example"][0].port == port


@pytest.mark.parametrize(
    ("record", "over"), [({"expires": 11, "boot": "a"}, False), ({"expires": 9, "boot": "a"}, True), ({"expires": 11, "boot": "b"}, True), ({}, True)]
)
def test_expiry(record, over):
    assert place.is_over(record, 10, "a") == over


def test_a_preview_replaces_only_one_of_its_own_application():
    running = [{"name": "one", "app": "shop"}]
    previews.demand_vacancy(running, "one", "shop", 1)
    for name, app, code in (("two", "shop", "LIMIT"), ("one", "blog", "TAKEN")):
        with pytest.raises(Failure, match=code):
            previews.demand_vacancy(running, name, app, 1)


@pytest.fixture
def ask(tmp_path, monkeypatch):
    """Returns whether the question needed a new copy."""
    settings, made = types.SimpleNamespace(directory=tmp_path), []

    def asked(current=("r1",), staged=("r2",), fingerprint="new", old="r/shop:1", dry=False, **found):
        monkeypatch.setattr(results.release_test, "measure", lambda *_: made.append(1) or measured(old_image=old, **found))
        recipes = types.SimpleNamespace(app="shop", fingerprint=fingerprint), types.SimpleNamespace(image=old)
        made.clear()
        results.test(settings, results.Question(*recipes, LIMITS, list(current), list(staged), dry))
        return bool(made)

    return asked


def test_a_passed_test_counts_only_for_the_same_two_releases_and_for_a_day(ask, monkeypatch):
    assert not ask(dry=True)
    assert ask(current=(), staged=()) and ask(current=(), staged=())
    assert not ask()
    assert ask(fingerprint="other") and ask(old="r/shop:0")
    monkeypatch.setattr(results, "VALID_SECONDS", 0)
    assert ask()
    # A new password changes the release, and not its recipe.
    assert not ask(["r2"], ["r3"], old="r/shop:2") and not ask(["r3"], ["r4"], old="r/shop:2")


def test_a_failed_test_is_repeated_and_shown_by_the_rollback(ask, tmp_path):
    assert ask(after=CRASHED) and ask(after=CRASHED)
    for _manual in range(results.KEPT):
        ask(current=(), staged=(), fingerprint="later")
    settings = types.SimpleNamespace(directory=tmp_path)
    assert results.recall(settings, "shop", ["r2"])["summary"].startswith("a rollback to shop:1 is NOT safe")
    assert results.recall(settings, "shop", ["r1"]) == {}


def test_a_rollback_finds_a_manual_test_by_the_digest_of_its_image(tmp_path):
    settings = types.SimpleNamespace(directory=tmp_path)
    found = {**vars(measured(after=CRASHED)), "new_image": "r/shop:2@sha256:2"}
    results.save(settings, "shop", [results.Result("new", 0, found)])
    assert results.recall(settings, "shop", ["r2"], ["mirror/shop@sha256:2"])["unsafe"]
    assert results.recall(settings, "shop", ["r3"], ["r/shop:2@sha256:3"]) == {}
