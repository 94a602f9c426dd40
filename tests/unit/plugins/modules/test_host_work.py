# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host waits for, told from its state, and that only the difference is acted on."""

from __future__ import annotations

import functools
import json
import os
import pathlib
import typing as t

import pytest
from ansible.module_utils.basic import AnsibleModule

from ansible_collections.novacorrente.platform.plugins.module_utils._host import maintenance

ENGINE_UPGRADE = """\
Inst docker.io [26.1.5+dfsg1-9] (26.1.6+lab1 local [amd64])
Conf docker.io (26.1.6+lab1 local [amd64])
"""
ALL_UPGRADES = ENGINE_UPGRADE + "Inst linux-image-6.12.99+deb13-amd64 (6.12.99-1 Debian:13 [amd64])\nConf tzdata (2026f-0 Debian:13 [all])\n"


class Machine:
    """Paths of a host in a directory, and the commands that the module runs there."""

    def __init__(self, root: pathlib.Path) -> None:
        self.root = root
        self.simulated = ""
        self.programs = {"containerd.service": "containerd", "docker.service": "dockerd"}
        self.ran: list[str] = []
        self.seen_preferences: list[str] = []

    def run_command(self, _module: AnsibleModule, words: list[str], **_options: t.Any) -> tuple[int, str, str]:
        if words[:2] == ["systemctl", "show"]:
            return 0, f"{words[-1]}\n", ""
        if words[0] == "dpkg-query":
            return 0, "installed docker.io\nnot-installed docker-ce\nconfig-files runc\n", ""
        if words[0] == "apt-get":
            self.seen_preferences = os.listdir(words[words.index("-o") + 1].partition("=")[2])
            if "--simulate" in words:
                return 0, self.simulated, ""
            self.simulated = "" if "update" not in words else self.simulated
            self.ran.append(" ".join(words[words.index("Dpkg::Options::=--force-confold") + 1 :]))
            return 0, "", ""
        if words[:2] == ["systemctl", "restart"]:
            self.programs[words[2]] = self.programs[words[2]].replace(" (deleted)", "")
            (self.root / "docker-pending").unlink(missing_ok=True)
        if words[0] == "dpkg":
            (self.root / "updates").unlink()
        self.ran.append(" ".join(words))
        return 0, "", ""


@pytest.fixture
def machine(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> Machine:
    machine = Machine(tmp_path)
    preferences = tmp_path / "preferences.d"
    preferences.mkdir()
    (preferences / "60-platform-docker").write_text("# held\n" + "Package: docker.io docker-ce runc\n\n" * 2)
    (preferences / "mine").write_text("Package: x\nPin: version 1\nPin-Priority: 1001\n")
    (tmp_path / "lists").touch()
    for name, path in {
        "PREFERENCES": preferences, "ENGINE_PENDING": tmp_path / "docker-pending", "REBOOT_PENDING": tmp_path / "reboot-pending",
        "REBOOT_REQUIRED": tmp_path / "reboot-required", "UNFINISHED": tmp_path / "updates",
    }.items():  # fmt: skip
        monkeypatch.setattr(maintenance, name, str(path))
    monkeypatch.setattr(maintenance, "LISTS", (str(tmp_path / "lists"),))
    monkeypatch.setattr(maintenance, "newer_kernel", lambda running, images: "")
    monkeypatch.setattr(AnsibleModule, "run_command", lambda module, words, **options: machine.run_command(module, words, **options))
    readlink = os.readlink
    links = {f"/proc/{name}/exe": name for name in machine.programs}
    monkeypatch.setattr(os, "readlink", lambda path, **options: machine.programs[links[path]] if path in links else readlink(path, **options))
    return machine


@pytest.fixture
def run_module(run_module, tmp_path):
    """Keeps the module's journal out of this machine's /srv."""
    return functools.partial(run_module, root=str(tmp_path))


def test_a_host_that_waits_for_nothing_is_left_alone(machine: Machine, run_module):
    for state in ("compared", "done"):
        answer = run_module("_host_work", state=state, packages="all", root=str(machine.root))
        assert (answer["changed"], answer["due"]) == (False, {"packages": [], "engine": [], "reboot": []})
    assert machine.ran == [] and os.listdir(machine.root / "journal") == ["claim"]


def test_the_engine_is_upgraded_although_it_is_held(machine: Machine, run_module):
    machine.simulated = ENGINE_UPGRADE
    due = run_module("_host_work", packages="docker")["due"]
    assert due["packages"] == ["docker.io 26.1.5+dfsg1-9 -> 26.1.6+lab1"] and machine.ran == []
    assert run_module("_host_work", state="done", packages="docker", _ansible_check_mode=True, root=str(machine.root))["changed"] and machine.ran == []
    done = run_module("_host_work", state="done", packages="docker", root=str(machine.root))
    assert done["changed"] and done["due"]["packages"] == []
    assert machine.ran == ["install --only-upgrade docker.io"]
    assert machine.seen_preferences == ["mine"], "what the operator holds stays held"
    assert json.loads((machine.root / "journal" / "journal.jsonl").read_text())["event"] == "maintained"


def test_upgrades_are_downloaded_before_the_host_is_taken_out_of_service(machine, run_module):
    asked = {"packages": "docker", "download": True, "root": str(machine.root)}
    run_module("_host_work", **asked)
    machine.simulated = ENGINE_UPGRADE
    run_module("_host_work", **asked, _ansible_check_mode=True)
    assert machine.ran == []
    assert run_module("_host_work", **asked)["due"]["packages"]
    assert machine.ran == ["--download-only install --only-upgrade docker.io"]


def test_only_services_that_run_with_old_settings_or_programs_are_restarted(machine: Machine, run_module):
    machine.programs["containerd.service"] += " (deleted)"
    assert run_module("_host_work")["due"]["engine"] == ["containerd.service runs from a program that was replaced"]
    run_module("_host_work", state="done", root=str(machine.root))
    (machine.root / "docker-pending").touch()
    assert run_module("_host_work")["due"]["engine"] == ["docker.service has not taken all of its settings"]
    run_module("_host_work", state="done", root=str(machine.root))
    assert machine.ran == ["systemctl restart containerd.service", "systemctl restart docker.service"]


def test_a_reboot_that_was_asked_for_is_due_until_it_has_come_about(machine: Machine, run_module):
    assert run_module("_host_work", reboot="true", _ansible_check_mode=True)["due"]["reboot"] == ["a reboot was asked for"]
    assert run_module("_host_work")["due"]["reboot"] == [], "check mode has written it down"
    run_module("_host_work", reboot="true")
    assert run_module("_host_work")["due"]["reboot"] == [], "a plan that may yet be refused has written it down"
    (machine.root / "reboot-pending").touch()  # as playbooks/maintenance.yml does
    for state in ("compared", "done"):
        assert run_module("_host_work", state=state, root=str(machine.root))["due"]["reboot"] == ["a reboot was asked for"]
    assert run_module("_host_work", reboot="false")["due"]["reboot"] == []
    (machine.root / "reboot-pending").unlink()  # as a boot does
    assert run_module("_host_work", state="done", reboot="true", root=str(machine.root))["due"]["reboot"] == []


def test_a_kernel_that_a_reboot_has_not_brought_is_passed_over(machine: Machine, run_module, monkeypatch: pytest.MonkeyPatch):
    monkeypatch.setattr(maintenance, "newer_kernel", lambda running, images: installed)
    exists = os.path.exists
    monkeypatch.setattr(os.path, "exists", lambda path: path != "/run/systemd/container" and exists(path))
    warned: list[str] = []
    monkeypatch.setattr(AnsibleModule, "warn", lambda module, text: warned.append(text))

    def due(state: str = "compared", **options: t.Any) -> list[str]:
        reasons = run_module("_host_work", state=state, root=str(machine.root), **options)["due"]["reboot"]
        return [reason.partition(", ")[2] for reason in reasons if reason.startswith("kernel")]

    installed = "6.12.43"
    assert due() == due("done") == due("rebooted", _ansible_check_mode=True) == due("done") == ["6.12.43 is installed"]
    assert due("rebooted") == ["6.12.43 is installed"] and warned == []
    assert due() == due("done") == [] and len(warned) == 2 and "6.12.43" in warned[0]
    assert due(reboot="true") == due("done", reboot="true") == ["6.12.43 is installed"]
    installed = "6.12.48"
    assert due() == ["6.12.48 is installed"]


@pytest.mark.parametrize(("controller", "reboots"), [("", True), ("5f3c,1", False), ("5f3c,2", True), ("77aa,1", True)])
def test_the_host_that_the_playbook_runs_on_is_not_rebooted(machine: Machine, run_module, monkeypatch: pytest.MonkeyPatch, controller: str, reboots: bool):
    (machine.root / "machine-id").write_text("5f3c\n")
    (machine.root / "boot-id").write_text("1\n")
    monkeypatch.setattr(maintenance, "IDENTITY", (str(machine.root / "machine-id"), str(machine.root / "boot-id")))
    (machine.root / "reboot-required").touch()
    answer = run_module("_host_work", controller=controller)
    assert answer["due"]["reboot"] == (["a package asks for it"] if reboots else [])


def test_packages_say_why_they_want_a_reboot(machine: Machine, run_module):
    (machine.root / "reboot-required").touch()
    (machine.root / "reboot-required.pkgs").write_text("libc6\nlibc6\ndbus\n")
    machine.simulated = ALL_UPGRADES
    due = run_module("_host_work", packages="all")["due"]
    assert due["reboot"][0] == "dbus, libc6 asks for it"
    assert due["packages"][1:] == ["linux-image-6.12.99+deb13-amd64 none -> 6.12.99-1", "tzdata 2026f-0 is not configured"]


def test_an_upgrade_that_was_killed_is_finished_first(machine: Machine, run_module):
    (machine.root / "updates").touch()
    assert run_module("_host_work", packages="docker")["due"]["packages"] == ["an upgrade was interrupted"]
    run_module("_host_work", state="done", packages="none", root=str(machine.root))
    finished = ["dpkg --force-confdef --force-confold --configure --pending", "install --fix-broken --no-remove"]
    assert machine.ran == finished
    # Outside of maintenance the engine stays as it is.
    (machine.root / "updates").touch()
    machine.programs["docker.service"] += " (deleted)"
    answer = run_module("_host_work", state="done", packages="unfinished", root=str(machine.root))
    assert answer["changed"] and machine.ran == finished * 2
    assert not run_module("_host_work", state="done", packages="unfinished", root=str(machine.root))["changed"]


def test_packages_that_were_unpacked_only_are_finished_too(machine: Machine, run_module):
    machine.simulated = "Conf tzdata (2026f-0 Debian:13 [all])\n"
    os.utime(machine.root / "lists", (0, 0))
    run_module("_host_work", state="done", packages="unfinished", root=str(machine.root))
    assert machine.ran == ["install --fix-broken --no-remove"]


def test_old_package_lists_are_fetched_but_not_by_a_dry_run(machine: Machine, run_module):
    os.utime(machine.root / "lists", (0, 0))
    run_module("_host_work", packages="docker", _ansible_check_mode=True)
    run_module("_host_work", packages="none")
    assert machine.ran == []
    run_module("_host_work", packages="docker")
    assert machine.ran == ["update"]


@pytest.mark.parametrize(
    ("running", "installed", "newer"),
    [
        ("6.12.41+deb13-amd64", ["6.12.41+deb13-amd64", "6.12.9+deb13-amd64"], ""),
        ("6.12.9+deb13-amd64", ["6.12.41+deb13-amd64", "6.12.9+deb13-amd64"], "6.12.41+deb13-amd64"),
        # The 64 of amd64 is no part of the version.
        ("6.12.90+deb13-amd64", ["6.12.90+deb13-amd64", "6.12.90+deb13.1-amd64"], "6.12.90+deb13.1-amd64"),
        ("6.12.90+deb13.1-amd64", ["6.12.90+deb13-amd64", "6.12.90+deb13.1-amd64"], ""),
        ("6.12.74+deb13-cloud-amd64", ["6.12.74+deb13-cloud-amd64", "6.12.74+deb13+1-cloud-amd64"], "6.12.74+deb13+1-cloud-amd64"),
        ("6.12.74+deb13+1-rt-amd64", ["6.12.74+deb13-rt-amd64", "6.12.74+deb13+1-rt-amd64"], ""),
        # Of another flavour it is newer by its version only.
        ("6.12.74+deb13-cloud-amd64", ["6.12.74+deb13-amd64"], ""),
        ("6.12.74+deb13-cloud-amd64", ["6.12.90+deb13-amd64"], "6.12.90+deb13-amd64"),
        ("6.8.0-45-generic", ["6.8.0-45-generic", "6.8.0-101-generic"], "6.8.0-101-generic"),
        ("7.0.0", ["6.12.41+deb13-amd64"], ""),
        ("6.12.41+deb13-amd64", [], ""),
    ],
)
def test_a_kernel_waits_where_a_newer_one_is_installed(running: str, installed: list[str], newer: str):
    assert maintenance.newer_kernel(running, [f"/boot/vmlinuz-{release}" for release in installed]) == newer


OLD, BAD, FIXED = "6.17.0-9-generic", "7.0.0-30-generic", "7.1.2-1-generic"


@pytest.mark.parametrize(
    ("running", "installed", "coming", "options", "said"),
    [
        (OLD, BAD, "", {}, f"The reboot would start kernel {BAD}"),
        (OLD, OLD, BAD, {}, f"The upgrade would install kernel {BAD}"),
        (OLD, OLD, BAD, {"reboot": "false"}, "apt-mark hold"),
        (OLD, BAD, "", {"reboot": "false"}, ""),
        (OLD, BAD, FIXED, {}, ""),
        (OLD, BAD, "", {"mongodb_version": "7.0"}, ""),
        (OLD, BAD, BAD, {"mongodb_version": ""}, ""),
        ("7.0.0-14-generic", BAD, "", {}, ""),
        (OLD, OLD, "", {"reboot": "true"}, ""),
    ],
)
def test_no_new_kernel_stops_mongodb(machine, run_module, monkeypatch, running, installed, coming, options, said):
    (machine.root / f"vmlinuz-{installed}").touch()
    (machine.root / "reboot-required").touch()
    monkeypatch.setattr(maintenance, "IMAGES", f"{machine.root}/vmlinuz-*")
    monkeypatch.setattr(maintenance, "CONTAINER", f"{machine.root}/none")
    monkeypatch.setattr(os, "uname", lambda: os.uname_result(("Linux", "node1", running, "", "x86_64")))
    machine.simulated = f"Inst linux-image-{coming} (1 Ubuntu:24.04 [amd64])\n" if coming else ""
    asked = {"packages": "all", "download": True, "mongodb_version": "8.0", "root": str(machine.root), **options}
    answer = run_module("_host_work", **asked)
    assert answer.get("failed", False) == bool(said) and said in answer.get("msg", "")
    assert not (said and machine.ran)
