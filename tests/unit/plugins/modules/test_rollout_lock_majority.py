# SPDX-License-Identifier: GPL-3.0-or-later
"""The lock on three hosts, each with the module's own code and files."""

import itertools
import json
import os
import time

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.module_cache import LOST
from ansible_collections.novacorrente.platform.plugins.plugin_utils._rollout.lock import majority

HOSTS = "abc"
SIDES = ["".join(side) for count in range(4) for side in itertools.combinations(HOSTS, count)]


class Controller:
    def __init__(self, home, run_module, name, reaches=HOSTS, hosts=HOSTS):
        self.name, self.reaches, self.run_module = name, reaches, run_module
        self.lock = majority.Lock({host: str(home / host) for host in hosts}, self.ask)

    def ask(self, host, given):
        who = {"user": self.name, "controller": self.name, "machine": self.name, "pid": 1, "pid_started": 5}
        return self.run_module("_rollout_lock", **given, holder=who) if host in self.reaches else LOST

    def call(self, state, **more):
        return self.lock.call({"state": state, "run": self.name, "heartbeat": 0.01, "lease": 100, **more})

    def takes(self):
        return "since" in self.call("taken", heartbeat=30)

    def holds(self):
        return "since" in self.call("renewed")


@pytest.fixture
def controller(tmp_path, run_module):
    return lambda *given, **more: Controller(tmp_path, run_module, *given, **more)


def holders(home):
    files = [home / host / "journal/lock.json" for host in HOSTS]
    return [json.loads(file.read_text())["run"] if file.exists() else "" for file in files]


def fall_silent(home, hosts):
    for file in filter(os.path.exists, (home / host / "journal/lock.json" for host in hosts)):
        os.utime(file, (1, 1))


@pytest.mark.parametrize(("first", "second"), list(itertools.product(SIDES, SIDES)))
def test_it_never_has_two_holders(tmp_path, controller, first, second):
    ana, ben = controller("ana", first), controller("ben", second)
    assert ana.takes() == (len(first) > 1)
    assert ben.takes() == (len(second) > 1 and len(first) < 2)
    assert (ana.holds(), ben.holds()) == (len(first) > 1, len(second) > 1 and len(first) < 2)
    assert set(holders(tmp_path)) <= {"", "ana" if len(first) > 1 else "ben" if len(second) > 1 else ""}


@pytest.mark.parametrize("alone", HOSTS)
def test_a_holder_that_is_cut_off_stops_before_the_other_side_takes_over(tmp_path, controller, alone):
    others = HOSTS.replace(alone, "")
    ana, ben = controller("ana"), controller("ben", others)
    assert ana.takes()
    ana.reaches = alone
    assert "needs 2 of the hosts a, b, c" in ana.call("renewed")["msg"] and not ben.takes()
    assert "It stops now" in ana.lock.keep("ana", 0.01, time.sleep)
    fall_silent(tmp_path, others)
    assert ben.takes()
    ana.reaches = HOSTS
    assert "taken over by ben" in ana.call("renewed")["msg"]


def test_the_heartbeat_goes_on_with_one_host_off_and_ends_with_the_lock(controller):
    ana, beats = controller("ana"), itertools.count()
    assert ana.takes()
    ana.reaches = "bc"

    def ends(_seconds):
        if next(beats) == 2 * majority.MISSED:
            ana.call("released")

    assert ana.lock.keep("ana", 0, ends) == "" and next(beats) == 2 * majority.MISSED + 1


@pytest.mark.parametrize("returned", HOSTS)
def test_what_a_host_has_missed_keeps_nobody_out(tmp_path, controller, returned):
    ana, ben = controller("ana"), controller("ben")
    assert ana.takes() and "since" in ana.call("renewed", checkout={"commit": "old"})
    ana.reaches = HOSTS.replace(returned, "")
    time.sleep(0.02)
    assert "since" in ana.call("renewed", checkout={"commit": "new"}) and ana.call("released")["changed"]
    answer = ben.call("taken")
    assert (answer["deployed"], answer["taken_over"], holders(tmp_path)) == ({"commit": "new"}, {}, ["ben"] * 3)


@pytest.mark.parametrize("keeper", HOSTS)
def test_a_run_that_knows_one_lock_host_is_respected(tmp_path, controller, keeper):
    ana, ben = controller("ana", hosts=keeper), controller("ben")
    assert ana.takes() and not ben.takes() and holders(tmp_path).count("") == 2
    ana.call("released")
    assert ben.takes() and not ana.takes()


@pytest.mark.parametrize("hosts", [HOSTS, "a"])
@pytest.mark.parametrize("has_ended", [False, True])
def test_a_run_that_wakes_without_its_lock_stops(tmp_path, controller, hosts, has_ended):
    ana, ben = controller("ana", hosts=hosts), controller("ben", hosts=hosts)
    assert ana.takes()
    fall_silent(tmp_path, hosts)
    assert ben.takes()
    if has_ended:
        ben.call("released")
    assert "has lost the lock" in ana.lock.keep("ana", 0, time.sleep)


def test_a_run_that_has_released_its_lock_goes_on_while_another_has_it(controller):
    ana, ben = controller("ana"), controller("ben")
    assert ana.takes() and ana.call("released")["changed"] and ben.takes()
    assert ana.lock.keep("ana", 0, time.sleep) == ""


def test_the_heartbeat_follows_a_sleep_within_a_second(tmp_path, controller, monkeypatch):
    ana, ben, waits, now = controller("ana"), controller("ben"), [], time.time
    assert ana.takes()
    fall_silent(tmp_path, HOSTS)
    assert ben.takes()

    def sleeps(seconds):
        waits.append(seconds)
        monkeypatch.setattr(time, "time", lambda: now() + 3600)

    assert "has lost the lock" in ana.lock.keep("ana", 30, sleeps) and waits == [1]
