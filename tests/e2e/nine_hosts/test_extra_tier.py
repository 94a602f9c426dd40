# SPDX-License-Identifier: GPL-3.0-or-later
"""A role from outside the collection is a tier like any other: firewall, certificate, gate, rollout and rollback."""

from __future__ import annotations

import json
import pathlib
import secrets
import shutil
import subprocess
import typing as t
import urllib.request

import pytest

from harness import rollouts, support, visitors

pytestmark = pytest.mark.long

TIER, PORT, HOSTS = "greeter", 8700, ["app1", "app2"]
Play = t.Callable[..., support.Run]


@pytest.fixture(scope="module")
def play(tmp_path_factory: pytest.TempPathFactory) -> t.Iterator[Play]:
    """The tier, deployed from a folder that is not in the checkout; and a function that runs a playbook with it."""
    folder = tmp_path_factory.mktemp("outside")
    role = shutil.copytree(pathlib.Path(__file__).parent / "roles" / TIER, folder / TIER)
    addition = folder / "greeter.json"
    addition.write_text(json.dumps({"all": {"vars": {"platform_extra_tiers": {TIER: str(role)}}, "children": {TIER: {"hosts": dict.fromkeys(HOSTS, {})}}}}))

    def run(log: str, playbook: str, **variables: t.Any) -> support.Run:
        return support.playbook(f"greeter-{log}", "-i", str(addition), "-e", json.dumps(variables), playbook=f"playbooks/{playbook}.yml")

    try:
        before = rollouts.running()
        added = run("added", "site")
        assert added.code == 0, added.text[-4000:]
        assert sorted(rollouts.restarted_since(before)) == [(TIER, host) for host in HOSTS]
        yield run
    finally:
        for host in HOSTS:
            support.ssh(host, f"docker ps -aq --filter label=novacorrente.tier={TIER} | xargs -r docker rm --force; rm -rf /srv/platform/{TIER}")
            (support.INVENTORY / "pki" / "hosts" / host / f"{TIER}.pem").unlink(missing_ok=True)
        support.succeed("greeter-removed")


def greetings() -> list[str]:
    """What each member answers. Its certificate has to be of the platform's CA, and to name its address."""
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}), urllib.request.HTTPSHandler(context=visitors.trusting(support.ca_file())))
    return [opener.open(f"https://{support.address(host)}:{PORT}/", timeout=10).read().decode() for host in HOSTS]


def reaches(host: str) -> bool:
    return "open" in support.ssh(host, f"timeout 2 bash -c '</dev/tcp/{support.address(HOSTS[0])}/{PORT}' && echo open", check=False)


def test_the_collection_does_not_know_the_tier():
    found = subprocess.run(
        ["grep", "-rIl", TIER, "playbooks", "plugins", "programs", "roles", "inventories/lab/hosts.yml"], cwd=support.REPO, capture_output=True
    )
    assert (found.returncode, found.stdout) == (1, b"")


@pytest.mark.usefixtures("play")
def test_the_firewall_admits_those_whom_the_descriptor_names():
    assert {host: reaches(host) for host in ("app2", "ops1", "data1", "edge1")} == {"app2": True, "ops1": True, "data1": False, "edge1": False}


def test_the_members_show_a_certificate_and_are_in_the_status(play: Play, tmp_path: pathlib.Path):
    assert greetings() == ["hello"] * 2
    play("status", "status", status_file=str(tmp_path / "status.json"))
    report = json.loads((tmp_path / "status.json").read_text())
    assert [member["host"] for member in report["members"] if member["tier"] == TIER and member["certificate_days"] > 0] == HOSTS, report["text"]


def test_the_gate_tells_a_member_that_is_down(play: Play):
    assert play("gate", "gate", tier=TIER).code == 0
    support.ssh(HOSTS[1], f"docker stop {TIER}-{TIER}-1")
    try:
        refused = play("gate-refused", "gate", tier=TIER, gate_wait=False)
    finally:
        support.ssh(HOSTS[1], f"docker start {TIER}-{TIER}-1")
        support.wait_for("a healthy member", lambda: support.all_healthy(HOSTS[1]), 60)
    assert refused.code != 0 and "HTTP_REFUSED" in refused.text, refused.text[-4000:]


def test_a_change_is_rolled_out_and_can_be_rolled_back(play: Play):
    before, text = rollouts.running(), secrets.token_hex(4)
    run = play("changed", "tier", tier=TIER, greeter_text=text)
    assert run.code == 0, run.text[-4000:]
    assert greetings() == [text] * 2
    assert sorted(rollouts.restarted_since(before)) == [(TIER, host) for host in HOSTS]
    run = play("rolled-back", "rollback", rollback_tier=TIER)
    assert run.code == 0, run.text[-4000:]
    assert (greetings(), rollouts.releases()) == (["hello"] * 2, rollouts.releases(before))


def test_a_release_that_fails_its_gate_on_one_member_is_rolled_back_on_all(play: Play):
    before = rollouts.running()
    # Its container is healthy: only the role's gate can tell.
    status = f"{{{{ 404 if inventory_hostname == '{HOSTS[-1]}' else 200 }}}}"
    run = play("broken", "tier", tier=TIER, greeter_text="broken", greeter_status=status, rollout_gate_deadline=30)
    assert run.code != 0 and "HTTP_STATUS" in run.text, run.text[-4000:]
    assert sorted(rollouts.restarted_since(before)) == [(TIER, host) for host in HOSTS]
    assert (greetings(), rollouts.releases()) == (["hello"] * 2, rollouts.releases(before))
    rollouts.assert_nothing_left_open()
