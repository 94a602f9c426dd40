# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The gate beside three real Redis servers and three Sentinels on the loopback address, with TLS and with a user who may do what is documented."""

from __future__ import annotations

import contextlib
import json
import os
import pathlib
import re
import subprocess
import time
import typing as t

import pytest
import templates
import yaml

pytest.importorskip("redis")

from redis_servers import GATE_SECRET, INSTALLED, NAMES, SECRET, Replication, addresses, wait_for

pytestmark = [
    pytest.mark.servers,
    pytest.mark.skipif(not INSTALLED, reason="redis-server and redis-sentinel are not installed"),
]


@pytest.fixture(scope="module")
def replication(tmp_path_factory: pytest.TempPathFactory, authority: t.Any) -> t.Iterator[Replication]:
    with contextlib.closing(Replication(tmp_path_factory.mktemp("redis"), authority)) as replication:
        replication.begin()
        yield replication


def codes(result: dict[str, t.Any]) -> set[str]:
    text = json.dumps({key: value for key, value in result.items() if key != "invocation"})
    assert SECRET not in text and GATE_SECRET not in text
    return {reason["key"] for reason in result["reasons"]}


def seen(result: dict[str, t.Any], name: str = "queue") -> dict[str, t.Any]:
    return result["clusters"][name]["observed"]


# The tests build on each other: starting six processes for each would take minutes.


def test_a_replication_that_starts_becomes_healthy(replication: Replication, run_module: t.Any):
    result = run_module("redis_gate", **replication.parameters(phase="final"))
    assert (result["verdict"], result["margin"], result["rc"]) == ("pass", 1, 0), result["msg"]
    assert (seen(result)["master"], seen(result)["probed"]) == ("data1", True)
    assert replication.admin(replication.ports["data1"]).keys() == []
    result = run_module("redis_gate", **replication.parameters(phase="preflight"))
    assert result["verdict"] == "pass", result["msg"]


def test_in_check_mode_nothing_is_written(replication: Replication, run_module: t.Any):
    result = run_module("redis_gate", **replication.parameters(phase="final", wait=False, _ansible_check_mode=True))
    assert (result["verdict"], seen(result)["probed"]) == ("pass", False), result["msg"]


@pytest.mark.parametrize(
    ("target", "hand_over", "verdict", "found"),
    [("data2", False, "pass", set()), ("data1", False, "fail", {"REDIS_MASTER queue data1"}), ("data1", True, "pass", set())],
)
def test_who_may_go(replication: Replication, run_module: t.Any, target: str, hand_over: bool, verdict: str, found: set[str]):
    result = run_module("redis_gate", **replication.parameters(phase="before", target=target, hand_over=hand_over))
    assert (result["verdict"], codes(result)) == (verdict, found), result["msg"]


def test_plain_replicas_need_no_sentinel(replication: Replication, run_module: t.Any):
    result = run_module("redis_gate", **replication.parameters(phase="before", target="data2", sentinels=[]))
    assert (result["verdict"], result["margin"]) == ("pass", 1), result["msg"]


def test_a_wrong_password_and_a_wrong_authority_are_unknown(replication: Replication, run_module: t.Any, stranger: t.Any):
    for change, text in (({"password": "another"}, "invalid username-password"), ({"ca_file": str(stranger.file)}, "certificate verify failed")):
        result = run_module("redis_gate", **replication.parameters(phase="preflight", wait=False, **change))
        assert result["verdict"] == "unknown", result["msg"]
        assert {f"REDIS_UNSEEN queue {name}" for name in NAMES} | {f"REDIS_SENTINEL_UNSEEN queue {name}" for name in NAMES} <= codes(result)
        assert text in result["msg"]


def test_a_user_who_may_not_write_is_told(replication: Replication, run_module: t.Any):
    result = run_module("redis_gate", **replication.parameters(phase="final", wait=False, probe_key="somebody:else"))
    assert (result["verdict"], codes(result)) == ("unknown", {"REDIS_PROBE queue"}), result["msg"]


def test_a_full_master_does_not_speak_against_a_replica_that_is_back(replication, run_module, request):
    master = replication.admin(replication.ports["data1"])
    master.config_set("maxmemory", 1)
    # The following tests have the same servers.
    request.addfinalizer(lambda: master.config_set("maxmemory", 0))
    result = run_module("redis_gate", **replication.parameters(phase="after", target="data2"))
    assert result["verdict"] == "pass", result["msg"]
    result = run_module("redis_gate", **replication.parameters(phase="final", wait=False))
    assert (result["verdict"], codes(result)) == ("wait", {"REDIS_PROBE queue"}), result["msg"]


def test_a_sentinel_that_does_not_watch_this_master(replication: Replication, run_module: t.Any):
    masters = [{"name": "stranger", "members": addresses(replication.ports)}]
    result = run_module("redis_gate", **replication.parameters(phase="preflight", wait=False, masters=masters))
    assert (result["verdict"], codes(result)) == ("fail", {f"REDIS_SENTINEL_MISSING stranger {name}" for name in NAMES}), result["msg"]


def test_a_replica_goes_and_comes_back(replication: Replication, run_module: t.Any):
    replication.stop("data2")
    replication.stop("data2-sentinel")
    result = run_module("redis_gate", **replication.parameters(phase="before", target="data3"))
    assert (result["verdict"], codes(result)) == ("fail", {"REDIS_LAST_REPLICA queue data3", "REDIS_SENTINEL_MAJORITY queue data3"}), result["msg"]
    asked = replication.parameters(phase="after", target="data2", not_before=time.time() - 1)
    result = run_module("redis_gate", **asked, wait=False)
    assert result["verdict"] == "wait" and {"REDIS_DOWN queue data2", "REDIS_SENTINEL_DOWN queue data2"} <= codes(result), result["msg"]
    replication.start("data2")
    replication.start("data2-sentinel")
    result = run_module("redis_gate", **asked)
    assert (result["verdict"], result["margin"]) == ("pass", 1), result["msg"]
    result = run_module("redis_gate", **{**asked, "not_before": time.time() + 60}, wait=False)
    assert (result["verdict"], codes(result)) == ("wait", {"REDIS_NOT_RESTARTED queue data2"}), result["msg"]


def test_a_hand_over_is_waited_for(replication: Replication, run_module: t.Any):
    replication.admin(replication.sentinel_ports["data1"]).execute_command("SENTINEL", "FAILOVER", "queue")
    result = run_module("redis_gate", **replication.parameters(phase="final"))
    assert result["verdict"] == "pass", result["msg"]
    deadline = time.monotonic() + 30
    while seen(result)["master"] == "data1" and time.monotonic() < deadline:
        result = run_module("redis_gate", **replication.parameters(phase="final"))
    assert seen(result)["master"] in ("data2", "data3"), result["msg"]
    result = run_module("redis_gate", **replication.parameters(phase="before", target="data1"))
    assert result["verdict"] == "pass", result["msg"]


def test_the_master_is_lost_and_comes_back_as_a_replica(replication: Replication, run_module: t.Any):
    master = seen(run_module("redis_gate", **replication.parameters(phase="preflight")))["master"]
    replication.stop(master)
    asked = replication.parameters(phase="after", target=master, not_before=time.time() - 1)
    result = run_module("redis_gate", **asked, wait=False)
    assert result["verdict"] != "pass" and f"REDIS_DOWN queue {master}" in codes(result), result["msg"]
    replication.start(master)
    result = run_module("redis_gate", **asked)
    assert result["verdict"] == "pass", result["msg"]
    result = run_module("redis_gate", **replication.parameters(phase="final"))
    assert (result["verdict"], result["margin"]) == ("pass", 1), result["msg"]


def test_bad_masters_are_named(replication: Replication, run_module: t.Any):
    queue = replication.parameters()["masters"][0]
    for masters, text in (([], "the names are []"), ([queue, queue], "each of them once"), ([{**queue, "members": []}], "queue has no members")):
        result = run_module("redis_gate", **replication.parameters(phase="final", masters=masters))
        assert result["rc"] and text in result["msg"]


def test_a_cache_and_a_queue_are_judged_together(replication: Replication, run_module: t.Any):
    replication.add_cache()
    for port in replication.cache_ports.values():
        wait_for(lambda port=port: replication.admin(port).config_set("save", "", "min-replicas-to-write", 1), "a server answers")
    cache = {"name": "cache", "members": addresses(replication.cache_ports), "persistent": False}
    masters = [cache, *replication.parameters()["masters"]]
    result = run_module("redis_gate", **replication.parameters(phase="final", masters=masters))
    assert (result["verdict"], result["margin"], list(result["clusters"])) == ("pass", 1, ["cache", "queue"]), result["msg"]
    assert seen(result, "cache")["probed"] and seen(result)["probed"]

    # Only a cache may keep nothing on disk.
    result = run_module("redis_gate", **replication.parameters(phase="preflight", wait=False, masters=[{**cache, "persistent": True}, masters[1]]))
    assert {key for key in codes(result) if key.startswith("REDIS_PERSISTENCE")} == {f"REDIS_PERSISTENCE cache {name}" for name in NAMES}, result["msg"]

    replication.stop("data3-cache")
    # A busy machine is late with acknowledgements.
    asked = replication.parameters(phase="after", target="data3", masters=masters, max_ack=60, max_silence=60)
    keys = ["REDIS_DOWN cache data3", "REDIS_SENTINEL_SEES cache data3"]
    wait_for(lambda: set(keys) <= codes(run_module("redis_gate", **asked, wait=False)), "the Sentinels see it")

    # What was wrong with the queue before is no excuse for the cache.
    result = run_module("redis_gate", **asked, policy="no_worse", baseline=keys)
    assert (result["verdict"], result["clusters"]["cache"]["verdict"]) == ("pass", "pass"), result["msg"]
    result = run_module("redis_gate", **asked, wait=False, policy="no_worse", baseline=[key.replace("cache", "queue") for key in keys])
    assert result["clusters"]["cache"]["verdict"] == "wait" and keys[0] in codes(result), result["msg"]


def test_a_server_whose_certificate_has_ended_is_healthy_and_takes_another_one(tmp_path: pathlib.Path, authority: t.Any, stranger: t.Any):
    """By the health check and the script of the role. The certificate is one that nobody accepts, as after its end."""
    with contextlib.closing(Replication(tmp_path, stranger)) as replication:
        with (tmp_path / "data1" / "redis.conf").open("a", encoding="utf-8") as settings:
            settings.write("user health on nopass resetkeys resetchannels -@all +ping\n")
        replication.start("data1")
        port = replication.ports["data1"]
        wait_for(replication.admin(port).ping, "the server answers")
        leaf = authority.leaf("127.0.0.1")
        there = {
            "etc/platform/cluster.env": f"SELF=127.0.0.1\nPORT_cache={port}\n", "run/secrets/admin_password": SECRET,
            "live/tls/ca.crt": authority.file.read_text(), "live/tls/tls.crt": leaf.certificate.read_text(), "live/tls/private/tls.key": leaf.key.read_text(),
            "live/members.env": "",
        }  # fmt: skip
        for name in ("lib.sh", "reload.sh"):
            text = (templates.REPOSITORY / "roles/redis/templates/release/config" / name).read_text(encoding="utf-8")
            # The client of Debian 12 does not know this option, that of the image does.
            there[f"etc/platform/{name}"] = text.replace(" -t 2 ", " ")

        def placed(text: str) -> str:
            return re.sub(r"(?<![\w/])/(etc/platform|run/secrets|live)\b", rf"{tmp_path}/\1", text)

        for name, text in there.items():
            (tmp_path / name).parent.mkdir(parents=True, exist_ok=True)
            (tmp_path / name).write_text(placed(text), encoding="utf-8")
        ports = {"cache": port, "queue": port, "sentinel": port}
        check = yaml.safe_load(templates.render("redis", "compose.yml", platform_address="127.0.0.1", __redis_ports=ports))["services"]["cache"]["healthcheck"]
        reload = ["/bin/sh", str(tmp_path / "etc/platform/reload.sh"), "cache"]
        for command in ([placed(word) for word in check["test"][1:]], reload):
            done = subprocess.run(command, capture_output=True, text=True, check=False, env={"PATH": os.environ["PATH"]})
            assert done.returncode == 0, done.stdout + done.stderr
        replication.authority = authority
        assert replication.admin(port).ping()
