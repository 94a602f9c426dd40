# SPDX-License-Identifier: GPL-3.0-or-later
"""The presets with the logins that their roles had, and with the frontend in the edge. They have three hosts."""

import re
import secrets

import pymongo
import pytest
from canary_metrics import METRICS
from owner_system import OLD_LOGINS

from harness import from_init, load, replica_set, rollouts, small_platform, stores, support, surveys

pytestmark = pytest.mark.long

ALL, FRONT, LAST = ["small1", "small2", "small3"], ["small1", "small2"], ["small3"]
GROUPS = {
    **dict.fromkeys(("edge", "api", "worker", "scheduler"), FRONT),
    **dict.fromkeys(("minio", "redis", "mongodb"), ALL),
    **dict.fromkeys(("registry", "prometheus", "backup", "ops"), LAST),
    "neo4j": ["small2", "small3"],
}
PLATFORM = small_platform.Platform("presets", GROUPS, images={}, apps={}, more_images=("pipeline",))
PRESETS = {"api", "worker", "scheduler", "applier"}


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    logins = {name: small_platform.secret(name) for name in OLD_LOGINS}
    with PLATFORM.running(platform_accept_risks=["MINIO_TOO_FEW_NODES"], platform_canary_seconds=20, **logins):
        surveys.launch("run_pipeline")
        yield


def test_the_pipeline_has_filled_the_tables_and_a_second_run_changes_nothing():
    assert load.ask(load.token(), "GET", "/api/v1/tables/weather?limit=3")[1]["total"] > 1000
    assert support.succeed("presets-again").changed() == {}


def test_each_preset_is_released_and_rolled_back_and_no_request_fails():
    before = rollouts.running()
    levels = dict.fromkeys(("api_log_level", "worker_log_level", "scheduler_log_level"), "warning")
    run = rollouts.converge("presets-forward", neo4j_applier_memory_mib=200, **levels)
    rollouts.assert_forward_and_back(PRESETS, run, before, lambda: rollouts.back("presets-back"))


@pytest.mark.parametrize(("metrics", "words"), [({}, ["APP_CANARY_SLOW"]), (METRICS, ["PROM_BAD", "p95_seconds"])])
def test_an_api_that_is_healthy_but_slow_is_rolled_back_by_its_canary(metrics, words):
    before = rollouts.releases()
    rates = from_init.lab_settings("all/lab.yml")["probe_rates"] | {"api_read": 8, "api_write": 8}
    # Enough to be healthy and to answer all, each of them late.
    slow = {"api_cpus": 0.08, "probe_rates": rates, "platform_canary_metrics": metrics}
    run = rollouts.converge("presets-slow", tier="api", **slow)
    assert run.code != 0 and all(word in run.text for word in words), run.text[-4000:]
    assert rollouts.releases() == before
    rollouts.assert_nothing_left_open()
    rollouts.assert_no_request_failed()


def test_a_restart_of_both_members_of_neo4j_fails_no_read():
    """Clients turn to the first member as soon as it has started, since the second one then stops."""
    with load.without_failure():
        rollouts.finish("presets-neo4j", "neo4j", platform_restart="neo4j")


def test_an_applier_that_cannot_apply_is_rolled_back_and_neo4j_keeps_running():
    before = rollouts.running()
    deadlines = {"rollout_start_deadline": 45, "rollout_gate_deadline": 45}
    run = rollouts.converge("bad-applier", tier="neo4j", neo4j_outbox_username="nobody", **deadlines)
    assert run.code != 0 and re.search(r"applier on \w+ was rolled back", run.text), run.text[-4000:]
    assert [tier for tier, _host in rollouts.restarted_since(before)] == ["applier"]
    assert rollouts.releases() == rollouts.releases(before)


def test_new_passwords_are_noticed_by_nobody_and_the_old_ones_end():
    names = [f"{system}_{user}_password" for system in ("mongodb", "neo4j") for user in ("api", "applier")]
    passwords = {name: secrets.token_hex(16) for name in [*names, "minio_api_secret_key", "minio_pipeline_secret_key"]}
    before = rollouts.running()
    with load.Load(load.token(), pause=0.3) as traffic:
        run = rollouts.converge("new-passwords", platform_logins="b", **passwords)
        assert run.code == 0, run.text[-4000:]
        assert {tier for tier, _host in rollouts.restarted_since(before)} == {"applier", "api", "worker"}
        # What the inventory says is there still, and from now on the other one.
        run = rollouts.converge("old-passwords")
        assert run.code == 0, run.text[-4000:]
        run = rollouts.converge("one-set-of-logins", platform_other_logins="removed")
        assert run.code == 0, run.text[-4000:]
    print(f"{traffic.written} insights written, {traffic.reads} reads, the slowest request took {traffic.slowest:.1f} s")
    assert traffic.failures == [], traffic.failures[:5]
    assert rollouts.releases() == rollouts.releases(before)
    login = {"username": "api_b", "password": passwords["mongodb_api_password"], "tls": True, "tlsCAFile": support.ca_file()}
    with pymongo.MongoClient(f"{support.address(replica_set.first())}:27017", **login) as client, pytest.raises(pymongo.errors.OperationFailure):
        client["platform"]["insights"].find_one()


@pytest.mark.parametrize("from_dump", [False, True])
def test_a_graph_is_rebuilt(from_dump):
    member, other = support.group("neo4j")[:2]
    answers = {"neo4j_rebuild_from": other, "neo4j_rebuild_outage": "true"} if from_dump else {}
    assert member in surveys.launch("neo4j_rebuild", neo4j_rebuild_member=member, **answers).changed()


def test_the_api_serves_after_the_contract_phase(tmp_path):
    stores.assert_needs_a_verified_backup("contract", tmp_path)
    stores.back_up()
    surveys.launch("restore_drill")
    surveys.launch("contract", contract_confirm=stores.platform_name())
    assert load.ask(load.token(), "GET", "/api/v1/tables")[0] == 200
