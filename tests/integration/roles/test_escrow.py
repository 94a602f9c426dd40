# SPDX-License-Identifier: GPL-3.0-or-later
"""What is in escrow is enough to begin anew: put there, and brought back, as ansible-playbook does it, with this machine as all hosts."""

from __future__ import annotations

import base64
import errno
import io
import json
import os
import pathlib
import shutil
import subprocess
import tarfile
import typing as t

import pytest
import yaml
from ansible.parsing.vault import VaultLib, VaultSecret
from plays import HERE, NOWHERE, PASSWORD, own_sequence, run_playbook, sequence, write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.escrow import NotEncrypted, local_file

KEEPERS = ("keeper1", "keeper2")
SECRETS = {"backup_encryption_password": "Z" * 40, "platform_ca_passphrase": "of the CA", "vault_become_password": "of sudo"}
pytestmark = pytest.mark.skipif(shutil.which("age") is None, reason="needs age (Debian: age)")


class Site:
    """An inventory with two backup hosts, one other host that is there, and one that is lost."""

    def __init__(self, home: pathlib.Path) -> None:
        self.home, self.identity = home, home / "key.txt"
        made = subprocess.run(["age-keygen", f"--output={self.identity}"], capture_output=True, text=True, check=True)
        vault = VaultLib([("platform", VaultSecret(PASSWORD.encode()))])
        keepers = {name: {**HERE, "backup_directory": str(home / name)} for name in KEEPERS}
        inventory = {
            "hosts.json": {"all": {"children": {"backup": {"hosts": keepers}, "redis": {"hosts": {"app1": HERE, "app2": NOWHERE}}}}},
            "group_vars/all/main.json": {"backup_escrow_recipient": made.stderr.split()[-1], "platform_root": str(home / "root")},
            # As secrets_singly writes it.
            "group_vars/all/vault.yml": "".join(f"{name}: !vault {json.dumps(vault.encrypt(value).decode())}\n" for name, value in SECRETS.items()),
            "pki/ca.crt": "the CA",
            "reports/large.html": "a report",
        }
        write_files(home / "inventory", inventory)

    def play(self, playbook: str | pathlib.Path, inventory: pathlib.Path, **extra: str) -> None:
        code, shown = run_playbook(self.home, playbook, "-i", inventory, "-e", json.dumps(extra))
        assert code == 0, shown

    def opened(self, path: pathlib.Path) -> dict[str, str]:
        command = ["age", "--decrypt", f"--identity={self.identity}", str(path)]
        return dict(json.loads(subprocess.run(command, capture_output=True, check=True).stdout))


def files(archive: str) -> dict[str, str]:
    with tarfile.open(fileobj=io.BytesIO(base64.b64decode(archive))) as found:
        return {entry.name.removeprefix("./"): (found.extractfile(entry) or io.BytesIO()).read().decode() for entry in found if entry.isfile()}


@pytest.fixture(scope="module")
def site(tmp_path_factory: pytest.TempPathFactory) -> Site:
    """After one run: the inventory went into escrow twice, and a rollout closed that changed nothing, then one that did."""
    site = Site(tmp_path_factory.mktemp("site"))
    for name in KEEPERS:
        (site.home / name / "escrow").mkdir(parents=True)
    root = {"journal/journal.jsonl": "what happened", "api/releases/1/compose.yml": "image: a@sha256:1", "api/releases/1/secrets/password": "a secret"}
    write_files(site.home / "root", root)
    role = {"name": "novacorrente.platform.backup", "tasks_from": "escrow.yml", "rolespec_validate": False}

    def play(hosts: str, task: dict[str, t.Any]) -> dict[str, t.Any]:
        return {"hosts": hosts, "gather_facts": False, "tasks": [task]}

    outcome = {"novacorrente.platform._rollout_run": {"do": "record", "problem": "It is slow.", "stops": True}}
    escrow = {"ansible.builtin.include_role": role}
    look = {"ansible.builtin.raw": f"ls {site.home}/keeper1/escrow > {site.home}/before"}
    closed, stored = sequence("own"), [play("backup", escrow), play("keeper1", escrow)]
    plays = [*stored, closed, play("keeper1", look), play("app1", outcome), closed]
    # The end of a rollout, up to its report.
    write_files(site.home, {"play.json": plays, **own_sequence("Ending(engine).phases()[:-1]")})
    site.play(site.home / "play.json", site.home / "inventory")
    return site


def test_an_inventory_is_put_into_escrow_once(site: Site) -> None:
    first, second = (list((site.home / name / "escrow").glob("escrow-*.age")) for name in KEEPERS)
    assert len(first) == 1 and first[0].read_bytes() == second[0].read_bytes()
    assert sorted(files(site.opened(first[0])["inventory"])) == ["group_vars/all/main.json", "group_vars/all/vault.yml", "hosts.json"]


@pytest.mark.rare
def test_an_escrow_that_is_current_is_not_touched_and_one_that_is_not_the_newest_is(site: Site) -> None:
    (kept,) = (site.home / "keeper1/escrow").glob("escrow-*.age")
    role = {"name": "novacorrente.platform.backup", "tasks_from": "escrow.yml", "rolespec_validate": False}
    write_files(site.home, {"again.json": [{"hosts": "backup", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": role}]}]})
    os.utime(kept, (1, 1))
    site.play(site.home / "again.json", site.home / "inventory")
    assert kept.stat().st_mtime == 1
    newer = kept.with_name("escrow-other.age")
    newer.write_text("of a change that was reverted")
    site.play(site.home / "again.json", site.home / "inventory")
    assert kept.stat().st_mtime > newer.stat().st_mtime
    newer.unlink()
    whole = kept.read_bytes()
    kept.write_bytes(whole[:-1])
    site.play(site.home / "again.json", site.home / "inventory")
    assert kept.read_bytes() == whole


def test_what_a_full_disk_left_does_not_count_as_escrow(tmp_path, monkeypatch):
    def fill_disk(path, content):
        path.write_text(content[:2].decode())
        raise OSError(errno.ENOSPC, "No space left on device")

    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    write_files(tmp_path, {"bin/age": "#!/bin/sh\necho part\nexit 1\n"})
    with pytest.raises(NotEncrypted):
        local_file(str(tmp_path), "secrets", "age1")
    write_files(tmp_path, {"bin/age": "#!/bin/sh\necho whole\n"})
    with monkeypatch.context() as full, pytest.raises(OSError, match="No space"):
        full.setattr(pathlib.Path, "write_bytes", fill_disk)
        local_file(str(tmp_path), "secrets", "age1")
    kept = local_file(str(tmp_path), "secrets", "age1")
    assert (list(tmp_path.glob("escrow-*")), kept.read_text()) == ([kept], "whole\n")


def test_an_inventory_comes_back_from_escrow(site: Site) -> None:
    # Another controller, with an inventory that has neither a vault nor a CA.
    (kept,) = (site.home / "keeper1/escrow").glob("escrow-*.age")
    new = site.home / "new"
    (new / "group_vars/all").mkdir(parents=True)
    write_files(new, {"hosts.json": {"all": {"hosts": {"app1": {}}}}})
    site.play("playbooks/secrets.yml", new, secrets_escrow=str(kept), secrets_identity=str(site.identity))
    assert (new / ".platform/pki/ca.crt").read_text() == "the CA"
    vault = VaultLib([("platform", VaultSecret((site.home / "password").read_bytes()))])
    shown = vault.decrypt((new / "group_vars/all/vault.yml").read_bytes())
    assert SECRETS.items() <= yaml.safe_load(shown).items()


def test_a_rollout_leaves_the_records_of_all_hosts(site: Site) -> None:
    # Not the one that changed nothing.
    assert "records.age" not in (site.home / "before").read_text(encoding="utf-8")
    first, second = (site.opened(site.home / name / "escrow/records.age") for name in KEEPERS)
    assert first == second and sorted(first) == ["app1", "app2", "keeper1", "keeper2"] and not first["app2"]
    assert files(first["app1"]) == {"journal/journal.jsonl": "what happened", "api/releases/1/compose.yml": "image: a@sha256:1"}


@pytest.mark.rare
def test_a_controller_without_gnu_tar_makes_a_whole_escrow(tmp_path, monkeypatch):
    site = Site(tmp_path)
    role = {"name": "novacorrente.platform.backup", "tasks_from": "escrow.yml", "rolespec_validate": False}
    play = {"hosts": "keeper1", "gather_facts": False, "tasks": [{"ansible.builtin.include_role": role}]}
    write_files(tmp_path, {"play.json": [play], "bin/tar": "#!/bin/sh\necho 'Option is not supported' >&2\nexit 1\n"})
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    site.play(tmp_path / "play.json", tmp_path / "inventory")
    (kept,) = (tmp_path / "keeper1/escrow").glob("escrow-*.age")
    opened = site.opened(kept)
    assert opened["pki"] and files(opened["pki"]) == {"ca.crt": "the CA"}
    assert "hosts.json" in files(opened["inventory"])


def test_an_escrow_that_gnu_tar_packed_still_opens(site, tmp_path):
    """As the releases b96ef1f and 4380a3c6 wrote it."""
    pack = "tar --create --sort=name --mtime=@0 --exclude=./escrow-*.age . | base64 --wrap=0"
    pki = subprocess.check_output(["sh", "-c", pack], cwd=site.home / "inventory/pki", text=True)
    encrypt = ["age", "--encrypt", f"--identity={site.identity}", f"--output={tmp_path}/old.age"]
    subprocess.run(encrypt, input=json.dumps({"secrets": SECRETS, "pki": pki}), text=True, check=True)
    new = tmp_path / "new"
    write_files(new, {"hosts.json": {"all": {"hosts": {"app1": {}}}}, "group_vars/all/main.json": {}})
    site.play("playbooks/secrets.yml", new, secrets_escrow=f"{tmp_path}/old.age", secrets_identity=str(site.identity))
    assert (new / ".platform/pki/ca.crt").read_text() == "the CA"
