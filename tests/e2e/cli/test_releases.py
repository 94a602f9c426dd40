# SPDX-License-Identifier: GPL-3.0-or-later
"""deploy, plan, rollback, restart and scale, and logs through a rollout."""

import concurrent.futures
import json
import os
import re
import secrets
import signal
import time

import pytest

from harness import support

pytestmark = pytest.mark.long


def members(shop, app="shop"):
    return json.loads(shop.corrente("status", app, "--json").stdout)["members"]


def version(shop, app="shop"):
    return shop.corrente("exec", app, "--", "cat", "version.txt").stdout.decode()


def test_logs_follow_two_members_through_a_release_of_one_application(shop, tmp_path):
    mark, old, sent = secrets.token_hex(4), version(shop, "report"), []
    (shop.directory / "version.txt").write_text(mark)
    shop.machine.commit(shop.directory)
    log = tmp_path / "log"
    with log.open("wb") as output, shop.started("logs", "shop", "-f", "--json", stdout=output), concurrent.futures.ThreadPoolExecutor() as pool:
        support.wait_for("the first line", log.read_text, 60, 0.2)
        deployment = pool.submit(shop.corrente, "deploy", "shop")
        while not deployment.done():
            sent.append(shop.get(f"/?{mark}={len(sent)}")[0])
            time.sleep(0.2)
        deployment.result()
        support.wait_for("the last line", lambda: f"{mark}={len(sent) - 1} " in log.read_text(), 30, 0.5)
    lines = [json.loads(line) for line in log.read_text().splitlines()]
    own = [line for line in lines if mark in line["text"]]
    print(f"{len(sent)} requests, {len(own)} lines")
    assert set(sent) == {200}
    assert sorted(int(re.search(rf"{mark}=(\d+)", line["text"])[1]) for line in own) == list(range(len(sent)))
    for text in (mark, "Starting gunicorn", "Shutting down: Master"):
        assert {line["origin"] for line in lines if text in line["text"] and line["time"] >= own[0]["time"]} == {"node1/app", "node2/app"}
    support.wait_for("the readers' end", lambda: shop.ssh("pgrep -fa 'docker (log[s]|event[s] --format=)|platform-vie[w]'; true") == "", 30, 1)
    commit = shop.machine.succeed("git", "rev-parse", "HEAD")[:12]
    assert all(f"app-shop:{commit}@" in member["images"][0] for member in members(shop))
    assert (version(shop), version(shop, "report")) == (mark, old)


def test_after_a_rollback_nothing_deploys_the_bad_release_again(shop):
    good, entries = version(shop), shop.apps().read_text()
    (shop.directory / "version.txt").write_text(f"bad {secrets.token_hex(4)}")
    shop.apps().write_text(entries.replace("    env:\n", "    env:\n      BAD: setting\n", 1))
    assert b"BAD" in shop.corrente("plan", "shop").stdout
    assert b"-dirty-" in shop.corrente("deploy", "shop").stdout
    assert version(shop).startswith("bad")
    shop.corrente("rollback", "shop")
    assert (version(shop), shop.apps().read_text()) == (good, entries)
    shop.assert_converged()
    assert b"stays at" in shop.corrente("deploy", "shop").stdout
    assert version(shop) == good


def test_restart_replaces_each_member(shop):
    before = members(shop)
    shop.corrente("restart", "shop")
    assert [new["started"] > old["started"] for old, new in zip(before, members(shop), strict=True)] == [True, True]


def test_scale_is_written_with_the_comments_and_a_refused_one_is_not(shop):
    entries = shop.apps().read_text()
    assert b"replicas" in shop.corrente("scale", "shop", "33", status=2).stderr
    assert shop.apps().read_text() == entries
    shop.corrente("scale", "shop", "2")
    assert [member["containers"] for member in members(shop)] == [2, 2]
    assert shop.apps().read_text().replace("    replicas: 2\n", "") == entries.replace("    replicas: 1\n", "")
    shop.corrente("rollback", "shop")
    assert [member["containers"] for member in members(shop)] == [1, 1]
    shop.assert_converged()


def test_ctrl_c_in_a_rollout_leaves_no_lock(shop):
    def is_locked():
        return bool(shop.ssh('grep -s \'"run": *"[^"]\' /srv/platform/journal/lock.json; true', "node2"))

    with shop.started("restart", "shop") as process:
        support.wait_for("the lock", is_locked, 120, 0.5)
        os.killpg(process.pid, signal.SIGINT)
        assert process.wait(120) == 130
    assert not is_locked() and shop.get("/")[0] == 200
