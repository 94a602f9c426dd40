# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""A CA is replaced with real keys: what is trusted and who issues in each phase, and what a kill between two files leaves."""

from __future__ import annotations

import datetime
import pathlib
import typing as t
from unittest import mock

import pytest
from ansible.errors import AnsibleActionFail
from cryptography import x509
from cryptography.hazmat.primitives.asymmetric import ec

from ansible_collections.novacorrente.platform.plugins.action._ca_rotation import ActionModule
from ansible_collections.novacorrente.platform.plugins.action._leaf_certificates import ActionModule as LeafModule
from ansible_collections.novacorrente.platform.plugins.action._private_ca import ActionModule as PrivateCa
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki import rotation as core
from ansible_collections.novacorrente.platform.plugins.plugin_utils._pki.certificates import issued_by, load_first, private_keys
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.ca import check_ca
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings

PASSPHRASE = "a passphrase of the tests"
NOW = datetime.datetime.now(datetime.UTC)


@pytest.fixture
def pki(tmp_path: pathlib.Path) -> pathlib.Path:
    key = core.encrypted(ec.generate_private_key(ec.SECP384R1()), PASSPHRASE)
    (tmp_path / "ca.key").write_bytes(key)
    (tmp_path / "ca.crt").write_bytes(core.authority(core.load_key(key, PASSPHRASE), "Test CA", 3650, NOW))
    return tmp_path


def act(kind: t.Any, pki: pathlib.Path, check_mode: bool = False, **args: t.Any) -> dict[str, t.Any]:
    args = {"ca_certificate": str(pki / "ca.crt"), "ca_key": str(pki / "ca.key"), "passphrase": PASSPHRASE, **args}
    task = mock.MagicMock(args=args, check_mode=check_mode, async_val=0, diff=False)
    action = kind(task, mock.MagicMock(), mock.MagicMock(check_mode=check_mode), mock.MagicMock(), mock.MagicMock(), mock.MagicMock())
    return dict(action.run(task_vars={"inventory_hostname": "data1"}))


def complete(pki: pathlib.Path, phase: str, **args: t.Any) -> tuple[str, bool]:
    answer = act(ActionModule, pki, completed=phase, common_name="Test CA", **args)
    return answer["phase"], answer["changed"]


def issue(pki: pathlib.Path) -> list[str]:
    """Why the leaf was due."""
    leaf = {"path": str(pki / "hosts" / "data1" / "minio.pem"), "names": ["data1"]}
    return [item["reason"] for item in act(LeafModule, pki, certificates=[leaf])["issued"]]


def trusted(pki: pathlib.Path) -> list[x509.Certificate]:
    return x509.load_pem_x509_certificates((pki / "ca.crt").read_bytes())


def test_each_phase_trusts_what_the_one_before_it_showed(pki: pathlib.Path):
    old = trusted(pki)[0]
    assert issue(pki) == ["there is none yet"]
    leaf = pki / "hosts" / "data1" / "minio.pem"

    assert complete(pki, "none") == ("trust", True)
    new = trusted(pki)[1]
    assert trusted(pki) == [old, new] and new.subject != old.subject
    assert issue(pki) == []

    assert complete(pki, "trust") == ("leaves", True)
    assert trusted(pki) == [new, old]
    assert issue(pki) == ["it was issued by another CA"] and issue(pki) == []
    assert issued_by(load_first(leaf.read_bytes(), "leaf"), new)

    assert complete(pki, "leaves") == ("forget", True)
    assert trusted(pki) == [new]
    assert issue(pki) == []
    assert len(private_keys((pki / "ca.key").read_bytes())) == 2

    assert complete(pki, "forget") == ("none", True)
    assert trusted(pki) == [new] and issue(pki) == []
    (aside,) = (pki / "retired").iterdir()
    assert aside.stat().st_mode & 0o777 == 0o600
    assert core.phase_of(aside.read_bytes(), aside.read_bytes(), PASSPHRASE) == "none" and load_first(aside.read_bytes(), "old") == old

    assert complete(pki, "none") == ("trust", True), "another rotation can follow"


def test_only_the_phase_that_it_is_in_can_be_completed(pki: pathlib.Path):
    for phase in ("trust", "leaves", "forget"):
        assert complete(pki, phase) == ("none", False)
    complete(pki, "none")
    before = (pki / "ca.crt").read_bytes(), (pki / "ca.key").read_bytes()
    assert complete(pki, "none") == ("trust", False), "a second CA would be made by a run that was begun again"
    assert complete(pki, "trust", check_mode=True) == ("leaves", True)
    assert ((pki / "ca.crt").read_bytes(), (pki / "ca.key").read_bytes()) == before


@pytest.mark.parametrize("phase", ["none", "trust", "leaves", "forget"])
@pytest.mark.parametrize("writes", [0, 1, 2])
def test_a_rotation_that_was_killed_between_two_files_is_taken_up(pki: pathlib.Path, phase: str, writes: int):
    for earlier in core.PHASES[: core.PHASES.index(phase)]:
        complete(pki, earlier)
    real = ActionModule._write
    done = 0

    def write(self: ActionModule, path: str, content: bytes, mode: str) -> None:
        nonlocal done
        if done == writes:
            raise KeyboardInterrupt
        done += 1
        real(self, path, content, mode)

    with mock.patch.object(ActionModule, "_write", write):
        try:
            complete(pki, phase)
        except KeyboardInterrupt:
            findings = Findings()
            check_ca(findings, (pki / "ca.crt").read_bytes(), (pki / "ca.key").read_bytes(), PASSPHRASE, NOW, "pki")
            assert findings.codes() == []
    following = core.PHASES[(core.PHASES.index(phase) + 1) % 4]
    assert complete(pki, phase)[0] == following
    assert len(private_keys((pki / "ca.key").read_bytes())) == (1 if following == "none" else 2)
    issue(pki)


def test_files_that_no_rotation_leaves_are_refused(pki: pathlib.Path):
    other = core.encrypted(ec.generate_private_key(ec.SECP384R1()), PASSPHRASE)
    (pki / "ca.key").write_bytes(other)
    with pytest.raises(AnsibleActionFail, match="same backup"):
        complete(pki, "none")
    (pki / "ca.crt").unlink()
    with pytest.raises(AnsibleActionFail, match="there is no"):
        complete(pki, "none")


@pytest.mark.parametrize("killed", [False, True])
def test_a_ca_whose_key_is_lost_is_replaced_all_the_same(pki: pathlib.Path, killed: bool):
    issue(pki)
    leaf = pki / "hosts" / "data1" / "minio.pem"
    (old,), before = trusted(pki), leaf.read_bytes()
    (pki / "ca.key").unlink()
    real = ActionModule._write

    def write(self: ActionModule, path: str, content: bytes, mode: str) -> None:
        real(self, path, content, mode)
        raise KeyboardInterrupt

    for phase, following in (("none", "trust"), ("trust", "leaves"), ("leaves", "forget")):
        if killed:
            with mock.patch.object(ActionModule, "_write", write), pytest.raises(KeyboardInterrupt):
                complete(pki, phase)
        assert complete(pki, phase)[0] in (following, "none")
        findings = Findings()
        check_ca(findings, (pki / "ca.crt").read_bytes(), (pki / "ca.key").read_bytes(), PASSPHRASE, NOW, "pki")
        assert findings.codes() == []
        if phase == "none":
            # One that ends soon waits for the new CA, one that is missing cannot be had.
            assert act(LeafModule, pki, certificates=[{"path": str(leaf), "names": ["data1"]}], renew_days=69)["issued"] == []
            assert leaf.read_bytes() == before
            with pytest.raises(AnsibleActionFail, match="do not belong together"):
                act(LeafModule, pki, certificates=[{"path": str(pki / "hosts" / "data1" / "redis.pem"), "names": ["data1"]}])
            optional = {"path": str(pki / "hosts" / "data1" / "exporter.pem"), "names": ["data1"], "may_wait": True}
            assert len(act(LeafModule, pki, certificates=[optional])["waiting"]) == 1
        elif phase == "trust":
            assert issue(pki) == ["it was issued by another CA"]
    (new,) = trusted(pki)
    assert new != old and issued_by(load_first(leaf.read_bytes(), "leaf"), new)
    assert complete(pki, "forget") == ("none", False) and load_first(next((pki / "retired").iterdir()).read_bytes(), "old") == old
    assert complete(pki, "none") == ("trust", True) and trusted(pki)[0] == new, "another rotation can follow"


def test_the_first_ca_is_made_once_and_takes_up_the_key_of_a_killed_run(tmp_path):
    pki = tmp_path / "pki"
    assert act(PrivateCa, pki, check_mode=True, common_name="Shop CA")["changed"] and not pki.exists()
    assert act(PrivateCa, pki, common_name="Shop CA")["changed"]
    key = (pki / "ca.key").read_bytes()
    assert [path.stat().st_mode & 0o777 for path in (pki, pki / "ca.key", pki / "ca.crt")] == [0o700, 0o600, 0o644]
    assert b"ENCRYPTED" in key and not act(PrivateCa, pki, common_name="Another")["changed"]
    (pki / "ca.crt").unlink()
    with pytest.raises(AnsibleActionFail, match="Accepted are 1 to 64"):
        act(PrivateCa, pki, common_name="x" * 65)
    assert act(PrivateCa, pki, common_name="Shop CA")["changed"] and (pki / "ca.key").read_bytes() == key
    assert load_first((pki / "ca.crt").read_bytes(), "ca").subject.rfc4514_string() == "CN=Shop CA"
    assert len(issue(pki)) == 1 and complete(pki, "none") == ("trust", True)
