# SPDX-License-Identifier: GPL-3.0-or-later
"""Where runs write, and the copies of the CA on the hosts. The hosts are directories of this machine."""

from __future__ import annotations

import json
import pathlib
import shutil
import typing as t

import pytest
from plays import CLOSED, HERE, LOCAL, NOWHERE, run_playbook, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base import places
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state import copies
from ansible_collections.novacorrente.platform.plugins.plugin_utils._state.local import Local

PASSPHRASE = "kT9vQ2mXw7Lp4RzN8bYc3HsJ6dFg"
HOSTS = ("a", "b", "c")


@pytest.mark.parametrize(
    ("there", "wanted"),
    [
        ([], ".platform/pki"),
        (["pki"], "pki"),
        ([".platform/pki"], ".platform/pki"),
        ([".platform/pki", "pki"], ".platform/pki"),
    ],
)
def test_an_existing_directory_keeps_its_place(tmp_path: pathlib.Path, there: list[str], wanted: str) -> None:
    write_files(tmp_path, {f"{folder}/ca.crt": "" for folder in there})
    assert places.place(str(tmp_path), "pki") == str(tmp_path / wanted)


def sealed(generation: int, passphrase: str = PASSPHRASE, platform: str = "shop") -> str:
    return copies.seal(copies.State(platform, generation, 1.0, {"pki/ca.crt": (0o644, copies.encoded(b"x"))}), passphrase)


def test_the_newest_copy_that_opens_counts() -> None:
    old, new = sealed(1), sealed(2)
    forged = old.replace("generation 1", "generation 9")

    def taken(*texts: str | None, **known: t.Any) -> str | None:
        found = copies.newer(dict(zip(HOSTS, texts, strict=False)), known, PASSPHRASE, "shop")
        return found[1] if found else None

    assert taken(old, new, None) == taken(forged, new, "") == taken(new[:-40], new, sealed(3, "another")) == new
    assert taken("", "", "") is taken(old, old, generation=2) is taken(old, new, generation=2, time=1.0, checksum=copies.checksum(new)) is None
    with pytest.raises(copies.StateError, match="does not open the copy of the CA on b"):
        taken("", sealed(1, "another"))
    with pytest.raises(copies.StateError, match="of the platform other"):
        taken(sealed(1, platform="other"))


def test_files_that_no_host_has_are_set_aside(tmp_path: pathlib.Path) -> None:
    write_files(tmp_path, {"pki/ca.crt": "mine", "pki/acme/account.key": "mine too"})
    local = Local(f"{tmp_path}/pki", f"{tmp_path}/verified.json", f"{tmp_path}/home")
    state = copies.State("shop", 1, 1.0, {"pki": (0o700, None), "pki/ca.crt": (0o644, copies.encoded(b"theirs"))})
    aside = pathlib.Path(local.replace(state, "text", PASSPHRASE))
    assert local.files() == state.files and (aside / "pki/acme/account.key").read_text() == "mine too"
    assert local.replace(copies.State("shop", 2, 1.0, {"pki": (0o700, None)}), "text", PASSPHRASE) == ""


class Platform:
    """Each job has a directory of its own."""

    def __init__(self, home: pathlib.Path) -> None:
        self.home = home

    def job(self, name: str, *words: str, down: t.Container[str] = (), **variables: t.Any) -> tuple[int, str]:
        hosts = {host: {**(CLOSED if host in down else LOCAL), "platform_root": f"{self.home}/{host}", "platform_address": "127.0.0.1"} for host in HOSTS}
        shared = {"platform_state_hosts": list(HOSTS), "platform_ca_passphrase": PASSPHRASE, **variables}
        inventory = {"all": {"hosts": hosts, "vars": shared, "children": {"registry": {"hosts": {"b": {}}}}}}
        write_files(self.home / name, {"hosts.json": inventory, "bin/docker": "#!/bin/sh\n"})
        return run_playbook(self.home / name, "playbooks/tls.yml", *words)

    def copies(self) -> list[str]:
        return [path.read_text() for host in HOSTS for path in self.home.glob(f"{host}/.state/copy")]

    def leaf(self, job: str) -> str:
        return (self.home / job / ".platform/pki/hosts/b/registry.pem").read_text()


@pytest.mark.servers
def test_a_job_needs_no_lasting_directory(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    platform = Platform(tmp_path)
    # A directory from before platform_state_hosts.
    assert platform.job("first", platform_state_hosts=[])[0] == 0
    code, shown = platform.job("first", "--check")
    assert code == 0 and platform.copies() == [], shown
    code, shown = platform.job("first", "-vv")
    saved = platform.copies()
    assert code == 0 and len(saved) == 3 and len(set(saved)) == 1 and "BEGIN" not in saved[0] and PASSPHRASE not in shown, shown

    monkeypatch.setenv("AWX_PRIVATE_DATA_DIR", str(tmp_path))
    code, shown = platform.job("second", down="a")
    assert code == 0 and "changed=0" in shown and platform.leaf("second") == platform.leaf("first") and platform.copies() == saved, shown

    # A change misses one host, and another one is rebuilt. The next job takes the change, and gives it to both.
    assert platform.job("third", down="a", platform_domain="other.example.org")[0] == 0
    shutil.rmtree(tmp_path / "c")
    code, shown = platform.job("first", platform_domain="other.example.org")
    assert code == 0 and platform.leaf("first") == platform.leaf("third") != platform.leaf("second"), shown
    assert len(platform.copies()) == 3 and len(set(platform.copies())) == 1 and not list(tmp_path.glob("*/.platform/replaced-*"))

    monkeypatch.setenv("ANSIBLE_STDOUT_CALLBACK", "novacorrente.platform.summary")
    for name, options, told in (
        ("minority", {"down": "ac"}, "a, c did not answer, and 2 of the 3 hosts"),
        ("stranger", {"platform_ca_passphrase": PASSPHRASE[::-1]}, "does not open the copy"),
        ("typo", {"platform_state_hosts": ["d"]}, "Accepted is a list of different hosts"),
    ):
        code, shown = platform.job(name, **options)
        assert code != 0 and told in shown and not (tmp_path / name / ".platform/pki").exists(), shown


@pytest.mark.servers
def test_a_save_does_not_overwrite_that_of_another_run(tmp_path: pathlib.Path) -> None:
    platform = Platform(tmp_path)
    assert platform.job("first")[0] == 0
    meanwhile = {"hosts": "all", "gather_facts": False, "tasks": [{"ansible.builtin.raw": "echo other > {{ platform_root }}/.state/copy"}]}
    write_files(tmp_path, {"first/.platform/pki/new": ""})
    internal = pathlib.Path(__file__).resolve().parents[3] / "playbooks/internal"
    write_files(tmp_path, {"race.yml": [{"import_playbook": f"{internal}/begin.yml"}, meanwhile, {"import_playbook": f"{internal}/state_save.yml"}]})
    code, shown = run_playbook(tmp_path / "first", tmp_path / "race.yml")
    assert code != 0 and "another run has saved it" in shown and platform.copies() == ["other\n"] * 3, shown


@pytest.mark.servers
def test_cached_facts_are_not_used(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    begin = {"import_playbook": str(pathlib.Path(__file__).resolve().parents[3] / "playbooks/internal/begin.yml")}
    show = {"ansible.builtin.debug": {"msg": "fact: {{ ansible_facts.state | default('none') }}"}}
    play = {"hosts": "all", "gather_facts": False, "tasks": [show, {"ansible.builtin.set_fact": {"state": "gathered", "cacheable": True}}]}
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": HERE}}}, "without.yml": [play], "with.yml": [begin, play, begin, play]})
    monkeypatch.setenv("ANSIBLE_CACHE_PLUGIN", "jsonfile")
    monkeypatch.setenv("ANSIBLE_CACHE_PLUGIN_CONNECTION", str(tmp_path / "cache"))
    seen = [
        [line.split()[-1].strip('"') for line in run_playbook(tmp_path, tmp_path / name)[1].splitlines() if "fact: " in line]
        for name in ("without.yml", "without.yml", "with.yml")
    ]
    assert seen == [["none"], ["gathered"], ["none", "gathered"]]


@pytest.mark.servers
def test_a_job_without_one_of_the_hosts_is_refused(tmp_path: pathlib.Path) -> None:
    write_files(tmp_path, {"hosts.json": {"all": {"hosts": {"a": NOWHERE}}}, "source.yml": {"all": {"hosts": {"a": {}, "b": {}}}}})
    code, shown = run_playbook(tmp_path, "playbooks/host.yml", "-e", json.dumps({"platform_inventory_source": f"{tmp_path}/source.yml"}))
    assert code != 0 and "has b, and this job's inventory does not" in shown and "UNREACHABLE" not in shown, shown


@pytest.mark.servers
def test_files_of_an_earlier_release_do_not_become_hosts(tmp_path: pathlib.Path) -> None:
    machine = Machine(tmp_path)
    write_files(machine.project, {"prod/hosts.yml": {"all": {"hosts": {"a": NOWHERE}}}, "prod/reports/run/pid": "127.0.0.1:1\n"})
    code, shown = machine.run("ansible-playbook", "novacorrente.platform.site", "-i", "prod")
    assert code != 0 and "prod/reports as hosts. Move them into" in shown and "TASK" not in shown, shown


@pytest.mark.rare
@pytest.mark.servers
def test_an_old_checkout_takes_the_ca_that_a_recovery_has_made(tmp_path):
    platform = Platform(tmp_path)
    assert platform.job("old", platform_domain="other.example.org")[0] == 0 and platform.job("old")[0] == 0
    for host in HOSTS:
        shutil.rmtree(tmp_path / host)
    assert platform.job("recovery")[0] == 0
    saved = platform.copies()
    code, shown = platform.job("old")
    assert code == 0 and platform.copies() == saved and platform.leaf("old") == platform.leaf("recovery"), shown
    assert list(tmp_path.glob("old/.platform/replaced-*/pki/ca.key"))
