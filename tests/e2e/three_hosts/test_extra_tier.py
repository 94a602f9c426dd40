# SPDX-License-Identifier: GPL-3.0-or-later
"""A role from outside the collection is a tier like any other: firewall, certificate, gate, rollout and rollback."""

from __future__ import annotations

import json
import pathlib
import shutil
import subprocess
import typing as t

import pytest

from harness import demo, lab_hosts, port_scan, rollouts, support

pytestmark = pytest.mark.long

TIER, PORT, HOSTS = "greeter", 8700, ["node1", "node2"]
Play = t.Callable[..., support.Run]


@pytest.fixture(scope="module")
def play(tmp_path_factory: pytest.TempPathFactory) -> Play:
    """The tier, deployed from a folder that is not in the checkout; and a function that runs a playbook with it."""
    folder = tmp_path_factory.mktemp("outside")
    role = shutil.copytree(pathlib.Path(__file__).parent / "roles" / TIER, folder / TIER)
    addition = support.INVENTORY / "greeter.json"
    addition.write_text(
        json.dumps(
            {
                "all": {
                    "vars": {"platform_extra_tiers": {TIER: str(role)}},
                    "children": {TIER: {"hosts": dict.fromkeys(HOSTS, {})}},
                }
            }
        )
    )

    def run(log: str, playbook: str, **variables: t.Any) -> support.Run:
        return support.playbook(f"greeter-{log}", "-e", json.dumps(variables), playbook=f"playbooks/{playbook}.yml")

    before = rollouts.running()
    demo.shorten_waits()
    added = run("added", "site")
    assert added.code == 0, added.text[-4000:]
    assert sorted(rollouts.restarted_since(before)) == [(TIER, host) for host in HOSTS]
    return run


def greetings() -> list[str]:
    """Returns what each member answers to the host `ops`, with a certificate of the platform's CA for its address."""
    curl = "curl --silent --fail --cacert /srv/platform/mongodb/live/tls/ca.crt"
    return [support.ssh(support.group("ops")[0], f"{curl} https://{support.address(host)}:{PORT}/") for host in HOSTS]


def test_the_collection_does_not_know_the_tier():
    found = subprocess.run(
        ["grep", "-rIl", TIER, "playbooks", "plugins", "programs", "roles", "inventories/lab/hosts.yml"],
        cwd=support.REPO,
        capture_output=True,
    )
    assert (found.returncode, found.stdout) == (1, b"")


@pytest.mark.usefixtures("play")
def test_the_firewall_admits_only_those_whom_the_descriptor_names():
    with lab_hosts.outsider() as outsider:
        found = port_scan.scan(outsider, {support.address(HOSTS[0]): [22, PORT]})
    assert (found, greetings()) == ({(support.address(HOSTS[0]), 22)}, ["hello"] * 2)


def test_the_members_and_their_certificates_are_in_the_status(play: Play, tmp_path: pathlib.Path):
    play("status", "status", status_file=str(tmp_path / "status.json"))
    report = json.loads((tmp_path / "status.json").read_text())
    assert [
        member["host"] for member in report["members"] if member["tier"] == TIER and member["certificate_days"] > 0
    ] == HOSTS, report["text"]


def test_a_release_that_fails_its_gate_on_one_member_is_rolled_back_on_all(play: Play):
    before = rollouts.running()
    # Its container is healthy: only the role's gate can tell.
    status = f"{{{{ 404 if inventory_hostname == '{HOSTS[-1]}' else 200 }}}}"
    run = play("broken", "tier", tier=TIER, greeter_text="broken", greeter_status=status, rollout_gate_deadline=15)
    assert run.code != 0 and "HTTP_STATUS" in run.text, run.text[-4000:]
    assert sorted(rollouts.restarted_since(before)) == [(TIER, host) for host in HOSTS]
    assert (greetings(), rollouts.releases()) == (["hello"] * 2, rollouts.releases(before))
    rollouts.assert_nothing_left_open()
