# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lead of a set of separate server processes on loopback is given away while an application writes to it."""

from __future__ import annotations

import contextlib
import json
import pathlib
import time
import typing as t

import pytest

pytest.importorskip("pymongo")

from mongodb_servers import Cluster, Ledger, Member, wait_for

from ansible_collections.novacorrente.platform.plugins.module_utils._mongodb import drain

pytestmark = pytest.mark.servers


class Set(Cluster):
    """Three members, and the module on each of them. Members are named data1 to data3."""

    run: t.Callable[..., dict[str, t.Any]]

    def name(self, member: Member) -> str:
        return f"data{self.members.index(member) + 1}"

    def step_down(self, member: Member, check: bool = False, **changes: t.Any) -> dict[str, t.Any]:
        """What the module says. The key is never in it."""
        members = [{"name": self.name(each), "address": each.host} for each in self.members]
        arguments = {"members": members, "ca_file": str(self.authority.file), "key_file": str(member.keyfile), "root": str(self.folder), **changes}
        said = self.run("mongodb_step_down", member=self.name(member), _ansible_check_mode=check, **arguments)
        assert member.keyfile.read_text() not in json.dumps(said)
        return said

    def journal(self) -> list[dict[str, t.Any]]:
        file = self.folder / "journal" / "journal.jsonl"
        return [json.loads(line) for line in file.read_text().splitlines()] if file.exists() else []


@pytest.fixture(scope="module")
def shared(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[Set]:
    with contextlib.closing(Set(tmp_path_factory.mktemp("set"))) as made:
        made.start()
        made.initiate()
        yield made


@pytest.fixture
def servers(shared: Set, run_module: t.Callable[..., dict[str, t.Any]]) -> t.Iterator[Set]:
    shared.run = run_module
    yield shared
    shared.heal()
    for member in shared.secondaries:
        member.admin.command("replSetFreeze", 0)


def test_another_member_leads_and_no_write_fails_or_is_lost(servers: Set):
    ledger = Ledger(servers, "step_down")
    ledger.start()
    try:
        ledger.grown(20)
        for _time in range(2):
            old = servers.primary
            term = old.status()["term"]
            said = servers.step_down(old)
            assert (said["rc"], said["changed"], said["old"], said["term"], said["elections"]) == (0, True, servers.name(old), term + 1, 1), said
            assert servers.name(servers.primary) == said["new"] != said["old"]
            assert 0 < said["outage"] < 5
            last = servers.journal()[-1]
            assert {key: last[key] for key in ("event", "tier", "old", "new", "seconds")} == {
                "event": "stepped_down", "tier": "mongodb", "old": said["old"], "new": said["new"], "seconds": said["outage"]
            }  # fmt: skip
            ledger.grown(20)
    finally:
        ledger.stop()
    assert ledger.errors == []
    assert ledger.missing() == set()
    print(f"{len(ledger.acknowledged)} writes, the slowest took {ledger.slowest:.2f} s; {said['outage']} s without a primary")


def test_a_secondary_and_one_that_does_not_run_have_nothing_to_give_away(servers: Set):
    term, events = servers.primary.status()["term"], len(servers.journal())
    other = servers.secondaries[0]
    said = servers.step_down(other)
    assert (said["rc"], said["changed"], said["new"]) == (0, False, ""), said
    other.kill()
    said = servers.step_down(other)
    assert (said["rc"], said["changed"]) == (0, False), said
    assert (servers.primary.status()["term"], len(servers.journal())) == (term, events)


@pytest.mark.rare
def test_who_copies_from_a_member_that_goes_is_told_to_copy_from_the_primary(servers: Set):
    going, cut = servers.secondaries
    primary = servers.primary
    with servers.client(w=1) as client:

        def chained() -> bool:
            # It takes no source that is behind itself at that moment.
            cut.admin.command("replSetSyncFrom", going.host)
            time.sleep(2)
            client.step_down.chained.insert_one({})
            time.sleep(1)
            return cut.status()["syncSourceHost"] == going.host

        wait_for(chained, "another source is found")
    said = servers.step_down(going)
    assert (said["rc"], said["changed"]) == (0, False), said
    assert cut.status()["syncSourceHost"] == primary.host
    going.kill()
    with servers.client(w="majority") as client:
        begin = time.monotonic()
        client.step_down.chained.insert_one({})
        assert time.monotonic() - begin < 4
    going.start()


def test_a_primary_that_dies_instead_of_answering(servers: Set, monkeypatch: pytest.MonkeyPatch):
    old, ask = servers.primary, drain.StepDown.ask

    def killed(self: drain.StepDown) -> str:
        old.kill()
        return ask(self)

    monkeypatch.setattr(drain.StepDown, "ask", killed)
    said = servers.step_down(old)
    assert (said["rc"], said["old"]) == (0, servers.name(old)), said
    assert servers.name(servers.primary) == said["new"] != said["old"]


def test_the_only_member_keeps_the_lead(servers: Set):
    old = servers.primary
    said = servers.step_down(old, members=[{"name": servers.name(old), "address": old.host}])
    assert (said["rc"], said["changed"]) == (0, False) and "only member" in said["msg"], said


def test_a_dry_run_names_the_successor_and_changes_nothing(servers: Set):
    old = servers.primary
    said = servers.step_down(old, check=True)
    assert (said["rc"], said["changed"]) == (0, True), said
    assert said["new"] in [servers.name(member) for member in servers.secondaries]
    assert servers.primary is old


@pytest.mark.rare
def test_nobody_is_caught_up(servers: Set, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(drain, "WAIT_TIMEOUT", 3.0)
    old = servers.primary
    for member in servers.secondaries:
        member.fail("stopReplProducer")
    with servers.client(w=1) as client:
        client.step_down.late.insert_one({})

        def far() -> bool:
            client.step_down.late.insert_one({})
            newest, *others = (member.status()["optimes"]["appliedOpTime"]["ts"].time for member in (old, *servers.secondaries))
            return len(others) == 2 and newest - max(others) > drain.NEAR.max_lag

        wait_for(far, "the secondaries are behind")
    # A rehearsal, long before the member's turn, does not mind.
    said = servers.step_down(old, check=True)
    assert (said["rc"], said["changed"]) == (0, True), said
    said = servers.step_down(old)
    assert said["failed"] and "no other member is ready to be the primary" in said["msg"] and "s behind" in said["msg"], said
    assert servers.primary is old


def test_a_primary_that_refuses_is_asked_three_times_and_not_forced(servers: Set, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(drain, "PAUSES", (0.0, 0.1, 0.1))
    old = servers.primary
    old.refuse("replSetStepDown", errorCode=262)
    said = servers.step_down(old)
    assert said["failed"] and "told 3 times to step down and is still the primary: Failing command" in said["msg"], said
    assert servers.primary is old


def test_while_keys_are_changed_the_one_that_all_take_is_used(servers: Set, tmp_path: pathlib.Path):
    both = tmp_path / "keyfile"
    both.write_text("- aKeyThatIsToCome\n- theKeyOfThisSet\n")
    said = servers.step_down(servers.primary, key_file=str(both))
    assert (said["rc"], said["changed"]) == (0, True), said
    wrong = tmp_path / "wrong"
    wrong.write_text("aKeyThatIsToCome")
    said = servers.step_down(servers.primary, key_file=str(wrong))
    assert said["failed"] and "refuses the key of key_file" in said["msg"], said
