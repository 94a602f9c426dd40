# SPDX-License-Identifier: GPL-3.0-or-later
"""Which runs are a first deployment, and when such a run takes the ordinary way."""

import json

import pytest
from plays import HERE, own_lookup, own_sequence, run_playbook, write_files

EMPTY = {"tiers": [], "apps": {}, "held": []}
APPS = {"web": {"image": "example.org/web:1", "hosts": "app", "port": 80, "routes": ["/"]}}
# Staging leaves a file, and finds a first release.
STAGING = """
import pathlib
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.driver import Call, Driver

def staging(site, _tier, host):
    pathlib.Path(site.value("inventory_dir"), f"staged on {host}").touch()
    return [Call("release", host=host)]

Site.staging, Driver.for_host = staging, lambda *_call: lambda: {"state": "new", "release": "first"}
"""


def result_of(folder, task, *options, second=EMPTY, before=()):
    """Runs the task on the first of two hosts, after a play with the tasks `before`. `second` is the other's report."""
    hosts = {name: {**HERE, "validate_asked": {"applications": found}} for name, found in [("a", EMPTY), ("b", second)]}
    variables = {"platform_name": "test", "platform_domain": "example.org", "platform_apps": APPS}
    groups = {"app": {"hosts": hosts}, "edge": {"hosts": {"a": {}}}}
    keep = {"content": "{{ answer | to_json }}", "dest": str(folder / "answer.json"), "mode": "0600"}
    tasks = [{**task, "register": "answer", "run_once": True}, {"ansible.builtin.copy": keep, "run_once": True}]
    plays = [{"hosts": "all", "gather_facts": False, "tasks": list(each)} for each in (before, tasks)]
    write_files(folder, {"hosts.json": {"all": {"children": groups, "vars": variables}}, "play.json": plays})
    _code, shown = run_playbook(folder, folder / "play.json", *options)
    assert (folder / "answer.json").exists(), shown
    return json.loads((folder / "answer.json").read_text()), shown


@pytest.mark.parametrize(
    ("second", "options", "is_first"),
    [
        (EMPTY, [], True),
        ({**EMPTY, "tiers": ["redis"]}, [], False),
        ({**EMPTY, "apps": {"web": {}}}, [], False),
        ({**EMPTY, "tiers": ["redis"]}, ["--limit=a"], False),
    ],
    ids=["empty hosts", "a database runs", "an application runs", "only the empty host"],
)
def test_a_run_is_the_first_if_no_host_has_a_member(tmp_path, second, options, is_first):
    write_files(tmp_path, own_lookup("inputs.deployed.survey().is_first"))
    task = {"ansible.builtin.debug": {"msg": "{{ lookup('own') }}"}}
    assert result_of(tmp_path, task, *options, second=second)[0]["msg"] is is_first


def test_a_host_that_has_failed_is_not_staged_and_the_plan_refuses(tmp_path):
    fails = {"ansible.builtin.fail": {"msg": "The set-up has failed."}, "when": "inventory_hostname == 'b'"}
    write_files(tmp_path, own_sequence("[engine.stage, engine.decide]", STAGING))
    task = {"novacorrente.platform._rollout_run": {"do": "advance", "sequence": "own", "invocation": {}}}
    answer, shown = result_of(tmp_path, task, "-e", "rollout_only=web rollout_probe=false", before=[fails])
    assert [path.name for path in tmp_path.glob("staged on *")] == ["staged on a"]
    assert any(cause.startswith("web b ") for cause in answer["plan"]["refused"]), shown


@pytest.mark.parametrize(("held", "is_live"), [([], True), (["web"], False)])
def test_a_recovery_does_not_say_that_the_empty_site_is_live(tmp_path, held, is_live):
    task = {"novacorrente.platform._rollout_run": {"do": "live"}}
    # A run in which no member has had a turn says nothing.
    turn = {"novacorrente.platform._rollout_run": {"do": "record", "problem": "", "stops": True}}
    _answer, shown = result_of(tmp_path, task, second={**EMPTY, "held": held}, before=[turn])
    assert ("example.org is live" in shown) == is_live
