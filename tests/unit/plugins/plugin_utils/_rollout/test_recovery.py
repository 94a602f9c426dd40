# SPDX-License-Identifier: GPL-3.0-or-later
"""What a recovery and a rebuild refuse. test_histories.py runs whole recoveries."""

import pytest
from simulated_playbooks import Playbook, Stores
from simulated_restore import catalog
from simulation import Platform

from ansible_collections.novacorrente.platform.plugins.plugin_utils._backup.options import Options
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.calls.scheduler import Branch, advance
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.run.state import selected

FAILED = {"failed": True, "msg": "It has failed."}
SERVES = {"ls -d": {"stdout": "/srv/mongodb/current"}}


def play(sequence, answers=(), variables=(), facts=(), until="platform-backup*.timer", off=(), **options):
    """Returns why it has ended, and its calls. A call gets the answer whose key is in its description.

    It is left before it takes the lock, or at the call that has the text ``until``: by default the first change.
    """
    platform, made = Platform(selected(catalog()), "new"), []
    platform.variables.update({"backup_home": "/backup", **dict(variables)})
    platform.note("d", facts)
    platform.run.off = list(off)
    engine = Playbook(platform, platform.tiers, [host for host in platform.hosts if host not in off], "a")
    data = Stores(catalog(), Options(**{"confirm": "test", **options}), {}, [])
    due = list(advance(Branch(engine.play(sequence, data)), None, None))
    while due:
        branch, call = due.pop(0)
        if until in repr(call) or (call.module == "_rollout_lock" and not call.dry):
            break
        made.append(repr(call) + call.given)
        due += advance(branch, next((answers[text] for text in answers if text in made[-1]), {}), None)
    return " ".join(engine.run.record.findings), "\n".join(made)


REFUSALS = {
    "no backup host": ({"variables": {"groups": {}}}, "no host in the group backup"),
    "no confirmation": ({"confirm": ""}, "Confirm it with -e restore_confirm=test"),
    "another platform's name": ({"confirm": "prod"}, "(there it is)"),
    "no repository": ({"answers": {"repositories/backup": FAILED}}, "/backup/repositories on d (there is none)"),
    "a host is away": ({"answers": {"host='b'": LOST}}, "b cannot be reached. A recovery needs all hosts."),
    "an unknown tier": ({"tier": "mysql"}, "restore_tier names 'mysql'"),
    "a tier that follows": ({"tier": "neo4j"}, "Restore mongodb, which rebuilds it"),
    "an invalid inventory": ({"answers": {**SERVES, "ShowFindings": FAILED}}, "It has failed."),
    "another run": ({"answers": {"TakeLock": {"refused": True, "msg": "ana has the lock."}}}, "ana has the lock."),
    "unread notes": ({"answers": {"recovery.json": FAILED}}, "d: It has failed."),
    "a time out of reach": (
        {"to": "2020-01-01T00:00:00Z", "answers": {"reach": {"stdout": "OUT_OF_REACH"}}},
        "restore_to is 2020-01-01T00:00:00Z. OUT_OF_REACH",
    ),
    "a damaged backup": (
        {"answers": {**SERVES, "backup check": {**FAILED, "rc": 1, "stdout": "WRONG"}}},
        "WRONG If the backup host's settings",
    ),
}


@pytest.mark.parametrize(("given", "told"), REFUSALS.values(), ids=REFUSALS)
def test_a_recovery_refuses_before_anything_stops(given, told):
    assert told in play("recovery", **given)[0]


OTHERS = {"backup_extra_repositories": ["s3:elsewhere"]}
ACCEPTED = {
    "empty hosts": ({}, "ShowFindings"),
    "only a repository elsewhere": ({"answers": {"repositories/backup": FAILED}, "variables": OTHERS}, "backup check"),
    "no journal": ({"answers": {"/srv/journal": FAILED}}, "TakeLock"),
    "no check": ({"answers": SERVES, "check": False}, "backup check"),
    "another tier serves": ({"answers": SERVES, "tier": "redis"}, "backup check"),
    "the data are back": ({"answers": {**SERVES, "recovery.json": {"stdout": '{"mongodb": 1}'}}}, "backup check"),
    "no backup program": ({"answers": {**SERVES, "backup check": {**FAILED, "rc": 127}}}, "backup reach"),
}


@pytest.mark.parametrize(("given", "not_asked"), ACCEPTED.values(), ids=ACCEPTED)
def test_a_recovery_begins(given, not_asked):
    told, made = play("recovery", **given)
    assert not told and not_asked not in made


@pytest.mark.parametrize(
    ("tier", "told"),
    [("", "restore_tier is not set"), ("volumes", "restore_tier names 'volumes'"), ("mongodb", "")],
)
def test_a_rebuild_needs_a_tier_that_can_be_emptied(tier, told):
    found = play("rebuild", tier=tier)[0]
    assert told in found and bool(found) == bool(told)


@pytest.mark.parametrize(
    ("failing", "told"),
    [
        ("platform-backup*.timer", "d: It has failed."),
        ("recovery.json.new", "d: It has failed."),
        ("docker stop", "Applications on a could not be stopped"),
    ],
)
def test_nothing_is_built_unless_the_applications_are_held(failing, told):
    assert told in play("recovery", {failing: FAILED}, until="Inspect")[0]


@pytest.mark.parametrize(
    ("code", "notes", "told", "freed"),
    [
        (1, {}, "The data were not restored", set()),
        (0, FAILED, "d: It has failed.", set()),
        (0, {"stdout": '{"mongodb": 1, "redis": null}'}, "", {"web", "job"}),
        (0, {"stdout": '{"mongodb": 1, "redis": 1}'}, "", {"web", "job", "chat"}),
    ],
)
def test_only_the_applications_whose_data_are_back_are_released(code, notes, told, freed):
    facts = {"restore_done": {"rc": code}}
    found, made = play("end of recovery", {"recovery.json": notes}, facts=facts, until="Inspect")
    assert told in found and bool(found) == bool(told)
    assert {name for name in ("web", "job", "chat") if f"held/{name}" in made} == freed


def test_the_volumes_of_a_host_that_is_off_do_not_count_as_lost():
    answers = {"ls -d": {"stdout": "/srv/web/current /srv/job/current /srv/redis/current"}}
    _told, made = play("recovery", answers, until="no such call", off=["b"], tier="mongodb")
    (written,) = [line for line in made.splitlines() if "recovery.json.new" in line]
    assert '"mongodb": null' in written and '"volumes": ' in written and '"volumes": null' not in written
