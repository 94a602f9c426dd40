# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Who goes when in a rollout, what is refused, and where a rollback leads."""

from __future__ import annotations

import pytest
from ansible.errors import AnsibleFilterError
from role_tiers import SOURCES

from ansible_collections.novacorrente.platform.plugins.filter.rollout import rollout_members, rollout_plan
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import Desired
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Container, Seen, Wanted, compare, serving
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.plan import plan
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.planning.rollback import target

ZONES = {"data1": "a", "data2": "b", "data3": "c", "data4": "a"}
WITH_API = unplaced(SOURCES)


def staged(state="changed", *reasons, **more):
    release = {"release": "new", "current": "old" if state == "changed" else "new"}
    return {"state": state, "reasons": list(reasons), "starts_first": False, "slot": "", **release, **more}


def gate(margin=1, reasons=(), observed=None, **members):
    worst = max((reason["verdict"] for reason in reasons), key=["pass", "wait", "unknown", "fail"].index, default="pass")
    return {"verdict": worst, "margin": margin, "reasons": list(reasons), "observed": {"members": members, **(observed or {})}}


def reason(code, verdict, subject="", text="is not well."):
    return {"code": code, "verdict": verdict, "subject": subject, "text": text, "key": f"{code} {subject}".rstrip()}


def replica_set(margin=1, reasons=(), elections=1, **members):
    roles = {"data1": {"role": "primary"}, "data2": {"role": "secondary"}, "data3": {"role": "secondary"}, **members}
    return gate(margin, reasons, {"expected_elections": elections}, **roles)


def plan_of(tier, hosts, result=None, **more):
    given = {tier: hosts}, {} if result is None else {tier: result}, more.pop("zones", ZONES), more.pop("leaders", {})
    found = plan(WITH_API, *given, **more) if tier == "api" else rollout_plan(*given, **more)
    return found, found["tiers"][tier]


THREE = {"data1": staged(), "data2": staged(), "data3": staged()}


def test_members_are_known_by_what_they_said():
    groups = {"redis": ["data1", "data2", "data3"], "api": ["app1"], "edge": []}
    failed = {"failed": True, "msg": "No space left on device"}
    hosts = {"data1": {"redis_release": staged("drifted")}, "data2": {"redis_release": failed}, "data3": {}, "app1": {"api_release": staged("reload")}}
    found = rollout_members(["redis", "edge", "api", "worker"], groups, hosts)
    assert found == {"redis": {"data1": staged("drifted"), "data2": None, "data3": None}, "api": {"app1": staged("reload")}}
    # A renewal of certificates leaves for another run what needs a restart.
    found = rollout_members(["redis", "api"], groups, hosts, {"redis": ["reload"]})
    left = {**staged("drifted"), "state": "current", "certificate_waits": False}
    assert found == {"redis": {"data1": left, "data2": None, "data3": None}, "api": {"app1": staged("reload")}}


@pytest.mark.parametrize(("other", "state"), [([], "changed"), (["compose.yml: services.neo4j.image 5.25 -> 5.26"], "current")])
def test_a_renewal_restarts_neo4j_for_its_certificate_only(other, state):
    reasons = ["release old -> new", "compose.yml: labels.novacorrente.certificate 1f0c... -> 9b2e...", *other]
    kinds = {reasons[0]: "release", reasons[1]: "certificate"}
    changes = [{"full": full, "short": "", "kind": kind} for full, kind in kinds.items()]
    hosts = {"data3": {"neo4j_release": staged("changed", *reasons, renews=True, changes=changes)}}
    found = rollout_members(["neo4j"], {"neo4j": ["data3"]}, hosts, {"neo4j": ["certificate"]})
    assert (found["neo4j"]["data3"]["state"], found["neo4j"]["data3"].get("certificate_waits", False)) == (state, bool(other))


def test_a_certificate_that_has_to_wait_is_known():
    hosts = {"data1": {"redis_release": {**staged("changed", "compose.yml: 2 lines"), "renews": True}}}
    assert rollout_members(["redis"], {"redis": ["data1"]}, hosts, {"redis": ["reload"]})["redis"]["data1"]["certificate_waits"]


def test_an_unchanged_platform_is_one_line():
    found = rollout_plan({"redis": {"data1": staged("current")}, "api": {"app1": staged("current")}}, {})
    assert found["changes"] == 0 and found["refused"] == []
    assert found["text"] == "Nothing to change: 2 members run what they should."


def test_the_primary_goes_last_and_the_reasons_are_told():
    hosts = {**THREE, "data2": staged("changed", "release old -> new", "config/mongod.conf: 2 lines")}
    found, tier = plan_of("mongodb", hosts, replica_set())
    assert tier["roll"] == ["data2", "data3", "data1"]
    assert (tier["elections"], found["changes"], found["refused"]) == (1, 3, [])
    assert found["text"].splitlines()[:2] == [
        "mongodb: data2, data3, then data1 (primary), 1 election, about 1 s without writes",
        "    data2: release old -> new; config/mongod.conf: 2 lines",
    ]
    assert tier["members"]["data1"]["leader"] and not tier["members"]["data2"]["leader"]


@pytest.mark.parametrize(
    ("tier", "member", "dry", "told"),
    [("api", staged(), True, True), ("api", staged(), False, False)] + [("api", staged("drifted"), True, False), ("neo4j", staged(), True, False)],
)
def test_a_dry_run_says_that_migrations_were_not_checked(tier, member, dry, told):
    found = plan(WITH_API, {tier: {"app1": member}}, {tier: gate()}, {}, {}, dry=dry)
    assert ("not checked: migrations" in found["text"]) == told


def test_a_primary_that_stays_costs_no_election():
    hosts = {**THREE, "data1": staged("current")}
    assert plan_of("mongodb", hosts, replica_set(elections=2))[1]["elections"] == 0
    assert plan_of("mongodb", THREE, replica_set(elections=2))[1]["elections"] == 2


def test_reloads_go_first_then_the_broken_then_those_without_a_vote():
    hosts = {
        "data1": staged(),
        "data2": staged(),
        "data3": staged(),
        "data4": staged("reload"),
        "data5": staged("drifted", "mongodb: container is exited"),
    }
    result = replica_set(data3={"role": "secondary", "votes": 0}, data4={"role": "secondary"}, data5={"error": "no answer"})
    assert plan_of("mongodb", hosts, result)[1]["roll"] == ["data4", "data5", "data3", "data2", "data1"]


def test_zones_follow_one_another_and_the_leaders_is_last():
    zones = {"n1": "a", "n2": "b", "n3": "a", "n4": "b", "n5": "c"}
    hosts = {name: staged() for name in zones}
    result = gate(1, n1={"role": "primary"})
    assert plan_of("mongodb", hosts, result, zones=zones)[1]["roll"] == ["n2", "n4", "n5", "n3", "n1"]


def test_masters_of_two_clusters_go_after_those_that_lead_none():
    cache = gate(1, data1={"role": "master"}, data2={"role": "replica"}, data3={"role": "replica"})
    queue = gate(1, data1={"role": "replica"}, data2={"role": "master"}, data3={"role": "replica"})
    found, tier = plan_of("redis", THREE, {"verdict": "pass", "clusters": {"cache": cache, "queue": queue}})
    assert tier["roll"] == ["data3", "data1", "data2"] and tier["elections"] == 2
    assert "data1 (cache master), then data2 (queue master)" in found["text"]


def test_neo4j_goes_by_the_number_of_led_databases_and_system_is_last():
    databases = {"system": {"leader": ["data1"]}, "neo4j": {"leader": ["data2"]}, "more": {"leader": ["data2"]}}
    result = gate(1, observed={"databases": databases}, data1={"role": "follower"}, data2={"role": "leader"}, data3={"role": "follower"})
    tier = plan_of("neo4j", THREE, result)[1]
    assert tier["roll"] == ["data3", "data2", "data1"] and tier["elections"] == 3


@pytest.mark.parametrize("state", ["changed", "reload"])
def test_the_holder_of_the_virtual_address_is_last(state):
    found, tier = plan_of("edge", {"edge1": staged(state), "edge2": staged(state)}, gate(1), leaders={"edge": ["edge1"]})
    assert tier["roll"] == ["edge2", "edge1"] and tier["elections"] == 0
    assert "edge: edge2, then edge1 (virtual address)" in found["text"]


def test_minio_restarts_at_once_for_another_release_only():
    hosts = {f"data{number}": staged() for number in range(1, 5)}
    tier = plan_of("minio", hosts, gate(0))[1]
    assert tier["together"] and tier["outage"]
    asked = {host: staged("changed", "a restart was asked for", current="new") for host in hosts}
    assert not plan_of("minio", asked, gate(1))[1]["together"]
    assert plan_of("minio", asked, gate(1))[1]["at_once"]
    assert plan_of("minio", asked, gate(0))[0]["refused"]
    heals = gate(1, [reason("MINIO_HEALING", "wait", "data3", "Drives are healing.")])
    assert "waits first: data3 Drives are healing." in plan_of("minio", asked, heals)[0]["text"]
    assert "not waited for: data3 Drives are healing." in plan_of("minio", hosts, heals)[0]["text"]


def test_the_first_api_member_is_the_canary_of_another_release():
    first = {"starts_first": True}
    hosts = {"app1": staged(**first), "app2": staged(**first)}
    found, tier = plan_of("api", hosts, gate(1))
    assert tier["canary"] == "app1" and "app1 as canary, then app2" in found["text"]
    assert plan_of("api", {"app1": staged(**first)}, gate(0))[1]["canary"] == ""
    again = {host: staged(current="new", **first) for host in hosts}
    assert plan_of("api", again, gate(1))[1]["canary"] == ""


def test_a_canary_whose_run_was_killed_is_watched_again_before_the_others_go():
    begun = staged("changed", "an earlier run did not finish its switch from release old", unfinished=True)
    tier = plan_of("api", {"app1": staged("current"), "app2": staged(), "app3": begun}, gate(1))[1]
    # A member that has the new release already would find it as good as itself.
    assert (tier["roll"], tier["canary"], tier["compared"]) == (["app3", "app2"], "app3", ["app2"])


@pytest.mark.parametrize(
    ("tier", "new", "old", "why"),
    [
        ("neo4j", "5.26.30", "5.25.1", "from 5.26.30 back to 5.25.1: a downgrade"),
        ("neo4j", "5.26.30", "5.26.30", ""),
        ("neo4j", "5.26.30", "", ""),
        ("mongodb", "9.0.1", "7.0.5", "version 7.0.5 cannot start"),
        ("mongodb", "8.0.4", "8.0.3", ""),
    ],
)
def test_who_cannot_be_taken_back_is_told_before(tier, new, old, why):
    told = staged(version=new, proven=[{"set": "s", "release": "old", "version": old}])
    found, planned = plan_of(tier, {"data1": told, "data2": staged("current")}, gate(1, data1={"fcv": "8.0"}))
    assert planned["members"]["data1"]["stays"].startswith(why) and bool(planned["members"]["data1"]["stays"]) == bool(why)
    assert ("data1 cannot be rolled back" in found["text"]) == bool(why)


def test_an_outage_that_the_gate_announces_is_in_the_plan():
    found, tier = plan_of("neo4j", {"data1": staged()}, gate(1, observed={"outage": "no graph for a minute"}))
    assert tier["outage"] == "no graph for a minute" and "neo4j: data1, no graph for a minute" in found["text"]


def test_members_that_do_not_run_start_together_without_a_gate():
    found, tier = plan_of("redis", {host: staged("new", "nothing runs") for host in THREE})
    assert tier["new"] == ["data1", "data2", "data3"] and tier["roll"] == [] and found["refused"] == []
    assert found["text"].startswith("redis: start data1, data2, data3 together\n")


# What is refused


def test_a_host_that_did_not_answer_is_named():
    hosts = {**THREE, "data3": None}
    assert "mongodb data3 did not answer" in plan_of("mongodb", hosts, replica_set())[0]["refused"][0]
    assert plan_of("mongodb", hosts, replica_set(), policy="no_worse")[0]["refused"] == []


@pytest.mark.parametrize(
    ("finding", "policy", "refused"),
    [
        (reason("MDB_OPLOG", "fail", "data2"), "strict", True),
        (reason("MDB_OPLOG", "fail", "data2"), "", True),
        (reason("MDB_OPLOG", "fail", "data2"), "no_worse", False),
        (reason("MDB_UNREACHABLE", "unknown", "data2"), "no_worse", True),
        (reason("MDB_UNREACHABLE", "unknown", "data2"), "forced", True),
        (reason("MDB_LAG", "wait", "data2"), "strict", False),
    ],
)
def test_findings_by_policy(finding, policy, refused):
    found, tier = plan_of("mongodb", THREE, replica_set(1, [finding]), policy=policy)
    assert tier["baseline"] == [f"{finding['code']} data2"]
    assert bool(found["refused"]) == refused
    if refused:
        assert f"mongodb: data2 is not well. ({finding['code']})" in found["refused"][0]
        assert "Refused, nothing is changed:" in found["text"]


@pytest.mark.parametrize(
    ("tier", "code", "policies", "advice"),
    [
        ("mongodb", "MDB_UPGRADE_PATH", {"strict", "no_worse", "forced"}, "Name an image in the inventory that can follow"),
        ("neo4j", "NEO_VERSION_PATH", {"strict"}, "Name an image in the inventory that can follow"),
        # Restarted with another list of nodes, all of MinIO would stay down.
        ("minio", "MINIO_MEMBERS", {"strict", "no_worse", "forced"}, "The nodes are what the cluster was made of"),
    ],
)
def test_what_could_not_start_is_refused(tier, code, policies, advice):
    result = replica_set(1, [reason(code, "fail", "data1", "cannot go from 6.0 to 8.0.")])
    found = {policy: plan_of(tier, THREE, result, policy=policy)[0]["refused"] for policy in ("strict", "no_worse", "forced")}
    assert {policy for policy, refused in found.items() if refused} == policies
    assert found["strict"][0].startswith(f"{tier}: data1 cannot go from 6.0 to 8.0. ({code}) {advice}")


@pytest.mark.parametrize("policy", ["strict", "no_worse", "forced"])
def test_nodes_of_minio_are_never_started_in_another_order(policy):
    hosts = {host: staged("changed", "release old -> new", "compose.yml: minio.command in another order, minio.cpus 2.0 -> 4.0") for host in THREE}
    (refused,) = plan_of("minio", hosts, gate(1), policy=policy)[0]["refused"]
    assert "Set minio_members" in refused


def test_a_member_that_left_the_inventory_is_removed_before_others_change():
    left = [reason("MDB_NOT_ASKED", "unknown", "192.0.2.34:27017")]
    found = plan_of("mongodb", THREE, replica_set(1, left))[0]["refused"]
    assert "playbooks/tier.yml -e tier=mongodb" in found[0]


def test_a_gate_that_was_not_asked_or_did_not_answer_is_refused():
    assert "nobody asked its gate" in plan_of("mongodb", THREE)[0]["refused"][0]
    assert "no such user" in plan_of("mongodb", THREE, {"failed": True, "msg": "no such user"})[0]["refused"][0]


def test_a_rollout_that_mends_the_failing_member_is_not_refused_for_it():
    down = [reason("MDB_DOWN", "fail", "data3")]
    crashed = replica_set(0, down, data3={"error": "connection refused"})
    found, tier = plan_of("mongodb", THREE, crashed)
    assert found["refused"] == [] and tier["roll"][0] == "data3"
    stopped = {**THREE, "data3": staged("new", "nothing of this tier is running on the host")}
    assert plan_of("mongodb", stopped, crashed)[0]["refused"] == []
    # It stays as it is, and with it away no other may go.
    left = {**THREE, "data3": staged("current")}
    assert "MDB_DOWN" in plan_of("mongodb", left, crashed)[0]["refused"][0]
    assert "can lose none of its 3" in plan_of("mongodb", left, crashed, policy="no_worse")[0]["refused"][0]
    assert plan_of("mongodb", left, crashed, policy="forced")[0]["refused"] == []


def test_what_follows_from_a_member_that_is_mended_is_no_reason_to_refuse():
    findings = [reason("MINIO_OFFLINE", "fail", "data4"), reason("MINIO_QUORUM", "fail", "data1")]
    asked = {"data1": staged(current="new"), "data2": staged("current"), "data3": staged("current")}
    assert plan_of("minio", {**asked, "data4": staged("new")}, gate(-1, findings))[0]["refused"] == []
    assert len(plan_of("minio", {**asked, "data4": staged("current")}, gate(-1, findings))[0]["refused"]) == 2


def test_versions_that_a_killed_run_left_mixed_are_no_reason_to_refuse():
    hosts = {"data1": staged("current"), "data2": staged()}
    assert plan_of("minio", hosts, gate(1, [reason("MINIO_VERSIONS_MIXED", "fail")]))[0]["refused"] == []


def test_a_member_that_still_comes_up_after_a_minute_is_no_reason_to_refuse():
    findings = [reason("MDB_RECOVERING", "wait", "data2"), reason("GATE_HEALTHY_DEADLINE", "fail", text="Not healthy within healthy_deadline, 60 s.")]
    assert plan_of("mongodb", THREE, replica_set(0, findings))[0]["refused"] == []


def test_a_loss_that_the_cluster_cannot_take():
    found = plan_of("edge", {"edge1": staged()}, gate(0))[0]
    assert found["refused"] == [
        "edge: edge1 must restart, which takes one member away at a time, and it can lose none of its 1. "
        "Add members, or announce the outage and run with -e rollout_policy=forced and rollout_forced_because. "
        "rollout_accept_outages: [edge] allows that in every run."
    ]
    forced, tier = plan_of("edge", {"edge1": staged()}, gate(0), policy="forced")
    assert forced["refused"] == [] and tier["outage"] == "out of service during each restart"
    assert plan_of("api", {"app1": staged(starts_first=True)}, gate(0))[0]["refused"] == []
    assert plan_of("edge", {"edge1": staged("reload")})[0]["refused"] == []


@pytest.mark.parametrize(("hosts", "outages", "refused"), [(["a"], ["edge"], False), (["a"], ["redis"], True), (["a", "b"], ["edge"], True)])
def test_an_accepted_outage_is_that_of_a_tiers_only_member(hosts, outages, refused):
    found = plan({}, {"edge": {host: staged() for host in hosts}}, {"edge": gate(0)}, {}, {}, outages=outages)
    assert (bool(found["refused"]), found["tiers"]["edge"]["outage"]) == (refused, "out of service during each restart")


def test_a_tier_that_is_refused_does_not_keep_the_others_from_their_certificates():
    single = staged("changed", "config/tls/public.crt: 9 lines")
    members = {"redis": {"data1": staged("reload", "live files differ")}, "neo4j": {"data5": single}, "edge": {"edge1": staged("reload"), "edge2": None}}
    together, apart = (rollout_plan(members, {"neo4j": gate(0)}, apart=apart) for apart in (False, True))
    assert (len(together["refused"]), together["left"], list(together["tiers"])) == (2, [], ["redis", "neo4j", "edge"])
    assert (apart["refused"], apart["left"], list(apart["tiers"]), apart["changes"]) == ([], together["refused"], ["redis"], 1)
    assert "neo4j: data5 must restart" in apart["text"] and "announce the outage and run with -e rollout_policy=forced" in apart["text"]


def test_an_unknown_policy():
    with pytest.raises(AnsibleFilterError, match="'lax'; accepted is strict, no_worse, forced"):
        rollout_plan({}, {}, policy="lax")


def test_a_drifted_member_that_serves_is_no_broken_one():
    def drifted(services, *containers):
        wanted, seen = Wanted("new", services), Seen("new", containers)
        state, reasons = compare(wanted, seen)
        assert state == "drifted"
        return staged(state, *map(str, reasons), serving=serving(wanted, seen))

    runs = Container("c", "cache", "running", "older")
    stray = Container("s", "old", "running", "new")
    left = Container("l", "cache", "running", "older", slot="b")
    assert plan_of("redis", {"data1": drifted(["cache"], runs, stray, left), "data2": staged("current")}, gate(0))[0]["refused"]
    for broken in (drifted(["cache", "queue"], runs), drifted(["cache"], Container("c", "cache", "running", "new", unhealthy=True))):
        assert plan_of("redis", {"data1": broken, "data2": staged("current")}, gate(0))[0]["refused"] == []


# The way back


def reported(current, **known_good):
    return {"current": current, "proven": [{"set": name, "release": release} for name, release in sorted(known_good.items(), reverse=True)]}


def rollback_set(tiers):
    """Returns the set that a rollback chooses, with the members that change for it."""
    chosen, changing = target(tiers, Desired()), {}
    for tier, one in chosen.sets.items():
        if own := {host: name for host, name in one.releases.items() if name != tiers[tier][host]["current"]}:
            changing[tier] = own
    return {"set": chosen.name, "tiers": changing} if chosen.name else {}


def test_a_rollback_leads_to_the_newest_set_that_is_not_what_runs():
    tiers = {
        "api": {"app1": reported("r3", s1="r1", s2="r2", s3="r3"), "app2": reported("r3", s3="r3"), "app3": None},
        "redis": {"data1": reported("q1", s1="q1", s2="q1", s3="q1")},
    }
    assert rollback_set(tiers) == {"set": "s2", "tiers": {"api": {"app1": "r2"}}}
    tiers["redis"]["data1"]["current"] = "unproven"
    assert rollback_set(tiers) == {"set": "s3", "tiers": {"redis": {"data1": "q1"}}}
    assert rollback_set({"api": tiers["api"], "edge": {}})["set"] == "s2"


def test_what_a_rollout_of_one_tier_left_alone_goes_back_too():
    tiers = {"api": {"app1": reported("r2", s1="r1", s3="r2")}, "redis": {"data1": reported("q3", s1="q1", s2="q2", s3="q3")}}
    assert rollback_set(tiers) == {"set": "s2", "tiers": {"api": {"app1": "r1"}, "redis": {"data1": "q2"}}}


def test_a_rollback_that_was_interrupted_is_finished_and_takes_nobody_forward():
    known_good = {"s1": "r1", "s2": "r2"}
    assert rollback_set({"api": {"app1": reported("r1", **known_good), "app2": reported("r2", **known_good)}}) == {
        "set": "s1",
        "tiers": {"api": {"app2": "r1"}},
    }
    assert rollback_set({"api": {"app1": reported("r1", **known_good)}}) == {"set": "s1", "tiers": {}}
    # The inventory may have come back to an older release since.
    again = {"app1": reported("r1", **known_good, s3="r1"), "app2": reported("r1", **known_good, s3="r1")}
    assert rollback_set({"api": again}) == {"set": "s2", "tiers": {"api": {"app1": "r2", "app2": "r2"}}}


def test_without_another_set_there_is_nothing_to_go_back_to():
    assert rollback_set({"api": {"app1": reported("r1", s1="r1"), "app2": reported("r1")}}) == {}


def test_the_plan_is_an_aligned_table_too():
    found, _tier = plan_of("mongodb", {**THREE, "data2": staged("changed", "slowms 100 -> 150")}, replica_set())
    assert found["table"] == [
        "tier     step  host   role     change",
        "mongodb  1     data2           slowms 100 -> 150",
        "mongodb  2     data3           changed",
        "mongodb  3     data1  primary  changed",
        "mongodb: 1 election, about 1 s without writes",
    ]
    assert plan_of("mongodb", {"data1": staged("current")})[0]["table"] == ["Nothing to change: 1 members run what they should."]
