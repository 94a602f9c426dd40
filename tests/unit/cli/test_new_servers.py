# SPDX-License-Identifier: GPL-3.0-or-later
"""How `move`, `recover` and `grow` prepare a server, in a project from `init`. SSH is a stand-in."""

import json
import subprocess

import pytest
import yaml
from click.testing import CliRunner
from new_projects import new_project
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import first_login
from corrente import builds, changes, main, playbooks
from corrente.commands import grow, move, recover

COMMANDS = {
    "move": "move {0}@192.0.2.8",
    "recover": "recover {0}@192.0.2.8 --yes",
    "grow": "grow {0}@192.0.2.8 192.0.2.9 --yes",
}
each_verb = pytest.mark.parametrize("verb", COMMANDS)


class Servers:
    """Empty servers that admit only ``user``. ``facts`` are those of the last one, or of the only one."""

    def __init__(self, inventory):
        self.inventory, self.user, self.facts, self.scripts, self.played = inventory, "admin", {}, [], []

    def attempt(self, session, *words, script=""):
        user, _at, host = session.name.partition("@")
        if user != self.user and not (user == "deploy" and ("create_user.sh", host) in self.scripts):
            return subprocess.CompletedProcess(words, 255, "", "Permission denied (publickey).")
        facts = {"login": user, "machine": "x86_64", "cpus": 2, "memory_mib": 3900, "ssh_address": host, "ssh_port": 22}
        if script in ("create_user.sh", "close_root.sh"):
            assert words[0] == "sudo" or user == "root"
            self.scripts.append((script, host))
        special = self.facts if host == self.last else {}
        return subprocess.CompletedProcess(words, 0, json.dumps({**facts, "interfaces": {}, **special}), "")

    def run(self, verb, more=""):
        self.last = "192.0.2.9" if verb == "grow" else "192.0.2.8"
        done = CliRunner().invoke(main.corrente, f"{COMMANDS[verb].format(self.user)} {more}", catch_exceptions=False)
        return done.output

    def read(self, name):
        return yaml.safe_load((self.inventory / name).read_text())

    def hosts(self):
        return self.read("hosts.yml")["all"]["hosts"]


@pytest.fixture
def servers(tmp_path, monkeypatch):
    made = Servers(new_project(tmp_path, {"ansible_user": "deploy"}, services="mongodb", architecture="amd64"))
    write_files(tmp_path, {"ansible.cfg": ""})
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("HOME", str(tmp_path))
    monkeypatch.setattr(first_login.Session, "attempt", lambda *words, **options: made.attempt(*words, **options))
    monkeypatch.setattr(playbooks, "play", lambda _project, name, **_variables: made.played.append(name))
    monkeypatch.setattr(changes, "check_deployed", lambda _project: None)
    monkeypatch.setattr(builds, "lock_images", lambda inventory, *_more, **_options: inventory)
    monkeypatch.setattr(recover, "check_lost", lambda _file, may_go_on: None)
    monkeypatch.setattr(grow.Grow, "staying", lambda _self: {})
    monkeypatch.setattr(move, "lines_of", lambda _words: ["user deploy", "port 22"])
    return made


@each_verb
@pytest.mark.parametrize(
    ("user", "facts", "scripts"),
    [
        ("admin", {}, ["create_user.sh"]),
        ("root", {}, ["create_user.sh", "close_root.sh"]),
        ("root", {"has_containers": True}, ["create_user.sh"]),
        ("deploy", {}, []),
    ],
)
def test_any_login_leads_to_the_projects_user(servers, verb, user, facts, scripts):
    servers.user, servers.facts = user, facts
    shown = servers.run(verb)
    new = [entry["ansible_host"] for entry in servers.hosts().values() if entry.get("platform_host_cpus") == 2]
    assert servers.played and new[-1] == servers.last, shown
    assert servers.scripts == [(script, host) for script in scripts for host in new]


@each_verb
@pytest.mark.parametrize(
    ("facts", "said"),
    [
        ({"machine": "aarch64"}, "is aarch64. Accepted is amd64"),
        ({"kernel": "7.0.0-30-generic"}, "kernel 7.0.0-30-generic, on which MongoDB 8.0 does not start"),
    ],
)
def test_a_server_that_does_not_fit_is_refused_before_any_change(servers, verb, facts, said):
    servers.facts, before = facts, servers.hosts()
    assert said in servers.run(verb)
    assert (servers.hosts(), servers.scripts, servers.played) == (before, [], [])


@each_verb
def test_ubuntus_fixed_kernel_is_accepted_once_mongodb_knows_it(servers, verb):
    servers.facts = {"kernel": "7.0.0-38-generic", "kernel_signature": "Ubuntu 7.0.0-38.38-generic 7.0.14"}
    for version in ("8.0.34", "8.0.37"):
        assert servers.scripts == []
        locked = {"mongodb": {"source": "mongo:8.0", "digest": f"sha256:{'0' * 64}", "version": version}}
        write_files(servers.inventory, {"group_vars/all/locked.yml": {"registry_locked": locked}})
        assert ("images_update=mongodb" in servers.run(verb)) == (version == "8.0.34")
    assert servers.scripts


@each_verb
def test_ubuntu_24_04_gets_the_image_of_restic_before_hosts_yml_changes(servers, verb):
    servers.facts, before = {"system": "ubuntu 24.04"}, servers.hosts()
    shown = servers.run(verb)
    assert servers.read("group_vars/all/main.yml")["registry_sources"] == {"restic": "build:"}
    if verb != "recover":
        assert "Run `corrente deploy`, and then this command again" in shown and servers.hosts() == before
        locked = servers.read("group_vars/all/images.yml")
        locked["platform_images"]["restic"] = locked["platform_images"]["nginx"]
        write_files(servers.inventory, {"group_vars/all/images.yml": locked})
        servers.run(verb)
    assert servers.played and list(servers.hosts().values())[-1]["host_pinned_clients"] is True


def test_a_move_keeps_the_way_between_the_servers_and_the_port_of_an_alias(servers, monkeypatch):
    monkeypatch.setattr(move, "lines_of", lambda _words: ["port 2222"])
    servers.run("move", "--via 10.0.0.8:22")
    entry = servers.hosts()["node1"]
    assert (entry["move_from"], entry["move_via"]) == ("192.0.2.1:2222", "10.0.0.8:22")
    CliRunner().invoke(main.corrente, "move --via 10.0.0.7", catch_exceptions=False)
    assert servers.hosts()["node1"]["move_via"] == "10.0.0.7"
    CliRunner().invoke(main.corrente, "move --finish --yes", catch_exceptions=False)
    assert servers.hosts()["node1"].keys().isdisjoint({"move_from", "move_via"})


@pytest.mark.parametrize("via", ["", "admin@10.0.0.8", "10.0.0.8,10.0.0.9", "10.0.0.8:0", "-oA=b"])
def test_a_wrong_way_is_refused(servers, via):
    assert f"--via is {via!r}" in servers.run("move", f"--via={via}") and not servers.scripts
