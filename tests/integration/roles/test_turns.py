# SPDX-License-Identifier: GPL-3.0-or-later
"""How the playbooks carry out the decisions of plugin_utils/_rollout, with ansible-playbook.

The tiers are roles from outside the collection. One stand-in module replaces release, the lock and the gates, and logs each call.
"""

from __future__ import annotations

import dataclasses
import json
import re
import shutil

import pytest
from plays import HERE, NOWHERE, REPOSITORY, start_playbook, write_files

# Without Ansible's library, which takes half a second to start.
MODULE = """#!/usr/bin/python3
# WANT_JSON
import json, os, sys
with open(sys.argv[1]) as stream:
    given = json.load(stream)
given.setdefault("host", os.path.basename(given.get("root", "")))
with open(os.path.join(os.path.dirname(os.environ["ANSIBLE_INVENTORY"]), "calls"), "a") as stream:
    stream.write(json.dumps(given) + "\\n")
release = "old" if given.get("state") == "reverted" else given.get("release")
print(json.dumps({"verdict": "pass", "margin": 1, "msg": "slow", "failed": given.get("fails", False), "release": release, "slot": "b", "begun": 17}))
"""
STUCK = {"ansible.builtin.fail": {"msg": "no engine"}, "when": "inventory_hostname == 'two'"}
# Two parts of a rollout as sequences, so that the hosts need no lock and no set-up.
PARTS = """
known = phases_of

def phases_of(name, site, engine):
    parts = {"staging": [engine.stage, *engine.planning()], "rolling": engine.rolling()}
    return parts.get(name) or known(name, site, engine)
"""
MAINTAIN = [STUCK, {"ansible.builtin.set_fact": {"host_maintained": {"time": 23}, "host_reboot": {"rebooted": True}}}]
NO_ENGINE = "The step `Undrain` has failed with exit status 7:\nno engine"
PLAIN_ACTION = "from ansible.plugins.action.normal import ActionModule\n"
STAGED = {"state": "changed", "release": "new", "current": "old", "slot": "a", "version": "8.0.4", "proven": [{"set": "s1", "release": "old"}]}


def call(hook, module="called", **more):
    return {module: {"hook": hook, "tier": "{{ tier }}", "host": "{{ inventory_hostname }}", **more}}


def role(name, descriptor=None, staged=None, **hooks):
    tasks = {
        "main": [{"ansible.builtin.set_fact": {f"{name}_release": {**STAGED, **(staged or {})}}}],
        "gate": [{**call("gate", "gate"), "register": f"{name}_gate"}],
        **hooks,
    }
    return {f"roles/{name}/meta/tier.yml": descriptor or {}, **{f"roles/{name}/tasks/{hook}.yml": content for hook, content in tasks.items()}}


def collection_with_stand_ins(folder):
    """A copy of the collection. Returns the path to search for collections."""
    copy = folder / "ansible_collections/novacorrente/platform"
    for name in ("meta", "playbooks", "plugins", "programs", "roles"):
        shutil.copytree(REPOSITORY / name, copy / name)
    for name in ("release", "_rollout_lock"):
        write_files(copy, {f"plugins/modules/{name}.py": MODULE, f"plugins/action/{name}.py": PLAIN_ACTION})
    diagnostics = MODULE.replace("given.setdefault(", 'given = {**given, **json.loads(given["arguments"]), "hook": "diagnose"}\ngiven.setdefault(')
    hook = copy / "roles/rollout/tasks/hook.yml"
    hook.write_text(hook.read_text().replace("group/novacorrente.platform.gates", "gate"))
    write_files(copy, {"plugins/modules/_engine.py": diagnostics, "roles/host/tasks/maintain.yml": MAINTAIN})
    with (copy / "plugins/plugin_utils/_driver/sequences.py").open("a") as sequences:
        sequences.write(PARTS)
    return folder


def platform(home, tiers, roles, plays):
    """`tiers` has the hosts of each tier with their variables."""
    files = {"library/called.py": MODULE, "library/gate.py": MODULE, **roles}
    variables = {
        **HERE,
        "platform_extra_tiers": {name: str(home / "roles" / name) for name in tiers},
        "platform_root": f"{home}/{{{{ inventory_hostname }}}}",
        "platform_module_cache": False,
        "rollout": {"run": "r", "started": 1, "keeper": "localhost", "keeper_root": "/nowhere"},
        "rollout_probe": False,
        "rollout_problems": [],
    }
    groups = {name: {"hosts": hosts} for name, hosts in tiers.items()}
    write_files(home, {**files, "hosts.json": {"all": {"vars": variables, "children": groups}}, "play.json": plays})


def imports(*names, **variables):
    playbook = "../collections/ansible_collections/novacorrente/platform/playbooks/internal/run.yml"
    given = {"rollout_goes_on": True, **variables}
    return [{"import_playbook": playbook, "vars": {"rollout_sequence": name, **given}} for name in names]


def bad_canary(home):
    roles = role("store", {"order": 1}, drain=[call("drain")], settle=[call("settle")], leader=[{"set_fact": {"store_leader": "{{ leads }}"}}])
    roles |= role(
        "web",
        {"order": 2, "update": {"canary": True}, "gate": {"not_before": True}},
        {"starts_first": True},
        drain=[call("drain", slot="{{ rollout_old_slot }}")],
        undrain=[call("undrain")],
        migrate=[call("migrate", phase="{{ migrate_phase }}")],
        canary=[call("canary", fails=True, compared="{{ rollout_steps.compared }}")],
    )
    tiers = {"store": {"one": {"leads": True}, "two": {"leads": False}}, "web": {"one": {}, "two": {}}}
    platform(home, tiers, roles, imports("staging", "rolling", "closing"))


def lost_hosts(home):
    """Each tier is for itself here, as in a renewal of certificates."""
    gone = {"ansible.builtin.raw": "true", "vars": NOWHERE}
    roles = role("drained", drain=[{**gone, "register": "drained_drain", "when": "rollout_step == 'drain'"}], undrain=[call("undrain")])
    roles |= role("peer", gate=[call("gate", "gate", fails="{{ rollout_step | default('') == 'gate after' }}") | {"register": "peer_gate"}])
    roles |= role(
        "stuck",
        staged={"starts_first": True},
        trial=[call("trial", fails=True)],
        undrain=[{"name": "Undrain", "ansible.builtin.shell": "echo no engine; exit 7"}],
    )
    roles |= role("data", migrate=[{**gone, "when": "migrate_phase == 'expand'"}])
    # Once the plan is made nothing answers there.
    dead = {**NOWHERE, "ansible_connection": "{{ 'ssh' if rollout.plan is defined else 'local' }}"}
    tiers = {"drained": {"one": {}}, "peer": {"one": {}, "dead": dead}, "stuck": {"one": {}}, "data": {"two": {}}}
    plays = imports("staging") + imports("rolling", rollout_renews=True) + imports("closing")
    platform(home, tiers, roles, plays)


def broken_engine(home):
    """The first host is rebooted, and the second one fails."""
    roles = role("web", drain=[call("drain", slot="{{ rollout_old_slot is defined }}")], undrain=[STUCK])
    roles |= role("jobs", {"order": 90, "update": {"drain_first": True}, "gate": {"start_time": True}}, drain=[call("drain")], undrain=[call("undrain")])
    hosts = {name: {"host_due": {"due": {"engine": ["a restart is due"]}}} for name in ("one", "two")}
    platform(home, {"web": hosts, "jobs": hosts}, roles, imports("staging", "maintenance", "closing"))


@dataclasses.dataclass
class Run:
    shown: str
    calls: list[dict]
    events: list[dict]

    def story(self, tier=None):
        """Each call as host, tier and what was done, without the lock and the plan's questions."""
        calls = [each for each in self.calls if "tier" in each and each.get("phase") not in ("preflight", "plan") and not each["_ansible_check_mode"]]
        words = [(each["host"], each["tier"], each.get("hook") or each["state"], each.get("phase") or each.get("release")) for each in calls]
        return [" ".join(filter(None, each)) for each in words if tier in (None, each[1])]

    @property
    def findings(self):
        return json.loads(re.findall(r"FAILED! => (\{.*\})", self.shown)[-1])["msg"]


@pytest.fixture(scope="module")
def runs(tmp_path_factory):
    """All scenarios, run at the same time."""
    started, found = {}, {}
    collections = collection_with_stand_ins(tmp_path_factory.mktemp("collections", numbered=False))
    for scenario in (bad_canary, lost_hosts, broken_engine):
        home = tmp_path_factory.mktemp(scenario.__name__)
        scenario(home)
        started[scenario.__name__] = (
            home,
            start_playbook(
                home,
                home / "play.json",
                ANSIBLE_COLLECTIONS_PATH=str(collections),
                ANSIBLE_LIBRARY=str(home / "library"),
                ANSIBLE_ROLES_PATH=str(home / "roles"),
            ),
        )
    for name, (home, process) in started.items():
        shown, _nothing = process.communicate(timeout=600)
        assert "TASK [End with an error" in shown and process.returncode != 0, shown
        found[name] = Run(shown, *([json.loads(line) for line in (home / file).read_text(encoding="utf-8").splitlines()] for file in ("calls", "progress")))
        assert found[name].calls[-1]["state"] == "released", shown
    return found


def test_one_play_walks_the_tiers_and_a_bad_canary_rolls_all_of_them_back(runs):
    run = runs["bad_canary"]

    def turn(host, release):
        return [f"{host} store {step}" for step in ("gate before", "drain", f"active {release}", "gate after")]

    assert run.story() == [
        *turn("two", "new"),
        *turn("one", "new"),
        *["one store settle", "one store gate final"],
        *[f"one web {step}" for step in ("migrate expand", "active new", "gate after", "drain", "canary")],
        *[f"one web {step}" for step in ("diagnose", "undrain", "reverted new", "undrain", "gate after")],
        *turn("one", "old"),
        *turn("two", "old"),
    ], run.shown
    back = [f"{who} was rolled back to release old." for who in ("web on one", "store on one", "store on two")]
    assert run.findings == ["web on one: slow", *back, "The migration of web may have changed the data."]


def test_gates_and_hooks_get_what_they_need(runs):
    calls = runs["bad_canary"].calls
    gates = {(each["tier"], each["phase"]): each for each in calls if each.get("hook") == "gate"}
    assert gates["store", "preflight"]["expect_version"] == "8.0.4"
    assert (gates["web", "after"]["not_before"], gates["web", "after"]["target"], gates["web", "after"]["min_healthy_time"]) == (17, "one", 30)
    assert "not_before" not in gates["store", "after"] and not {"target", "min_healthy_time"} & set(gates["store", "final"])
    drains = [(each["_ansible_check_mode"], each["slot"]) for each in calls if each.get("hook") == "drain" and each["tier"] == "web"]
    assert drains == [(True, "a"), (False, "a")]
    assert [each["compared"] for each in calls if each.get("hook") == "canary"] == [["two"]]


def test_the_progress_of_each_member_is_written(runs):
    events = [(each["event"], each["tier"], each["member"], each["step"]) for each in runs["bad_canary"].events]
    steps = [("store", host, step) for host in ("two", "one") for step in ("gate before", "drain", "switch", "gate after")]
    steps += [("web", "one", step) for step in ("switch", "gate after", "drain", "canary", "take back")]
    steps += [("store", host, "take back") for host in ("one", "two")]
    assert events == [(event, *step) for step in steps for event in ("begin", "end")]


@pytest.mark.parametrize(
    ("tier", "story", "findings"),
    [
        ("drained", ["gate before", "undrain"], ["drained on one: It cannot be reached any more."]),
        ("peer", ["gate before", "active new", "gate after"], ["peer on one: slow", "dead cannot be reached, so nothing is rolled back."]),
        ("stuck", ["active new", "gate after", "trial", "diagnose"], ["stuck on one: slow", f"stuck on one may still be drained: {NO_ENGINE}"]),
        ("data", [], ["data: two cannot be reached any more."]),
    ],
)
def test_a_lost_host_is_noticed_and_nothing_is_rolled_back(runs, tier, story, findings):
    run = runs["lost_hosts"]
    assert run.story(tier) == [f"one {tier} {step}" for step in story], run.shown
    assert set(findings) <= set(run.findings)


def test_hosts_are_maintained_one_by_one_and_a_failure_leaves_nothing_drained(runs):
    run = runs["broken_engine"]
    before = ["jobs drain", "web gate before", "jobs gate before", "web drain"]
    ends = {"one": ["jobs undrain", "web gate after", "jobs gate after"], "two": ["jobs diagnose", "web diagnose", "jobs undrain"]}
    assert run.story() == [f"{host} {step}" for host, end in ends.items() for step in before + end], run.shown
    assert {each["tier"]: each.get("not_before") for each in run.calls if each.get("phase") == "after"} == {"web": None, "jobs": 23}
    assert run.findings == ["two: no engine", "web on two may still be drained: no engine"]
    assert [each["slot"] for each in run.calls if "slot" in each and not each["_ansible_check_mode"]] == [False, False]
