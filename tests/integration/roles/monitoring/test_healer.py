# SPDX-License-Identifier: GPL-3.0-or-later
"""Healers with the role's settings read each other's reports by TLS. The container engine is a mock."""

from __future__ import annotations

import argparse
import json
import pathlib
import ssl
import subprocess
import sys

import pytest
from monitoring_hosts import Site
from ports import free_ports

from ansible_collections.novacorrente.platform.plugins.module_utils._base import files, web
from ansible_collections.novacorrente.platform.plugins.module_utils._desired import singletons, stored
from ansible_collections.novacorrente.platform.plugins.module_utils._desired.model import App, Desired, ReleaseSet
from ansible_collections.novacorrente.platform.programs.watch import before_docker, metrics, peers
from ansible_collections.novacorrente.platform.programs.watch.healer import Healer

pytestmark = pytest.mark.servers


class Engine:
    def __init__(self, tier):
        self.tier, self.status, self.restarts = tier, "healthy", []
        self.running, self.stopped = {"proxy": "old", "app": "old"}, []

    def members(self):
        state = {"Status": "running", "Pid": -1, "StartedAt": str(len(self.restarts)), "Health": {"Status": self.status, "FailingStreak": 0}}
        config = {"Labels": {"novacorrente.tier": self.tier, "com.docker.compose.service": "main"}, "StopTimeout": 40}
        rest = {"Name": "/main-1", "RestartCount": 0, "HostConfig": {"Memory": 0}, "NetworkSettings": {"Ports": None}}
        return [{"Id": "id", "State": state, "Config": {**config, "Image": "main:1"}, **rest}] * bool(self.tier)

    def restart(self, container, seconds):
        self.restarts.append(seconds)

    def listed(self):
        found = []
        for name, release in self.running.items():
            labels = {"novacorrente.tier": self.tier, "novacorrente.release": release}
            found.append({"Id": name, "State": "running", "Labels": {**labels, "com.docker.compose.service": name}})
        return found

    def stop(self, container, _seconds=0):
        if self.running.pop(container, None):
            self.stopped.append(container)


@pytest.fixture
def healers(tmp_path):
    groups = {"prometheus": ["ops1"], "ops": ["ops1"], "api": ["app1"], "redis": ["data1"]}
    (port,), found = free_ports(1), {}
    apps = {"api": {"image": "example.org/api:1", "hosts": "api", "uses": ["redis"]}}
    with Site(tmp_path, groups, platform_self_healing=True, platform_apps=apps) as site:
        for host, tier in {"ops1": "", "app1": "api", "data1": "redis"}.items():
            site.install(host, "healing", "files", tier="healer")
            settings = files.read_json(site.path(host, "etc/platform-watch/healer.json"))
            settings |= {"port": port, "root": str(site.path(host, "")), "policy": {"after": 0, "start": 0, "pause": 0}}
            found[host] = Healer(settings, Engine(tier))
            site.callback(site.enter_context(peers.serve(settings, found[host].report)).shutdown)
            found[host].step()
        yield found


def published(healer):
    text = (healer.file.parent / "metrics/healing.prom").read_text()
    return {sample.labels.get("reason", sample.name): sample.value for sample in metrics.parse(text) if "tier" in sample.labels}


def test_restarts_are_limited_also_across_a_restart_of_the_healer(healers):
    healer = healers["app1"]
    healer.engine.status = "unhealthy"
    for _step in range(5):
        healer = Healer(healer.settings, healer.engine)
        healer.step()
    assert healer.engine.restarts == [10, 10, 10] and published(healer)["platform_healing_gave_up"] == 1


def test_a_client_waits_for_its_database_which_gets_its_own_time_to_stop(healers):
    app, data = healers["app1"], healers["data1"]
    app.engine.status = data.engine.status = "unhealthy"
    data.step()
    app.step()
    assert (data.engine.restarts, app.engine.restarts, published(app)["dependency"]) == ([40], [], 1)


def test_nothing_is_restarted_during_a_rollout(healers):
    app, lock = healers["app1"], healers["ops1"].journal / "lock.json"
    app.engine.status = "unhealthy"
    files.write_json(lock, {"run": "one", "heartbeat": 30})
    app.step()
    lock.unlink()
    claim = "import fcntl, sys; stream = open(sys.argv[1], 'a'); fcntl.lockf(stream, fcntl.LOCK_EX); print(flush=True); sys.stdin.read()"
    app.journal.mkdir()
    with subprocess.Popen([sys.executable, "-c", claim, app.journal / "claim"], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as module:
        module.stdout.readline()
        app.step()
    assert (app.engine.restarts, published(app)["rollout"]) == ([], 1)
    app.step()
    assert app.engine.restarts == [10]


def test_a_restart_that_cannot_be_counted_is_not_made(healers):
    app = healers["app1"]
    app.engine.status = "unhealthy"
    app.file.with_name(".state.json.new").symlink_to("/dev/full")
    with pytest.raises(OSError, match="No space"):
        app.step()
    assert app.engine.restarts == [] and json.loads(app.file.read_text())["api/main"]["state"] == "healthy"


def test_a_report_is_for_healers_only(healers):
    settings = healers["ops1"].settings
    with pytest.raises(web.Refused):
        web.fetch("127.0.0.1", settings["port"], "/", ssl.create_default_context(cafile=f"{settings['tls']}/ca.crt"))


def miss_a_deployment(healers):
    """Returns the fence of the application, which has the releases old and new."""
    hold = stored.Fence(healers["app1"].settings["root"], "api")
    for release in ("old", "new"):
        files.write(pathlib.Path(hold.releases.path(release), "compose.yml"), "")
    hold.releases.set_link("current", "old")
    app = App(["app1"], set="s2", sets=[ReleaseSet("s2", {"app2": "theirs"})], changed=100)
    stored.store(healers["data1"].settings["root"], Desired(100, {"api": app}).as_dict())
    return hold


def test_each_healer_knows_the_lock_hosts_and_all_addresses(healers):
    for healer in healers.values():
        assert healer.settings["lock_hosts"] == ["ops1", "app1", "data1"]
        assert healer.settings["addresses"].keys() == healers.keys()


def test_a_member_that_is_behind_is_stopped_during_a_rollout_and_with_a_lock_host_off(healers):
    app, hold = healers["app1"], miss_a_deployment(healers)
    app.settings["addresses"]["ops1"] = "127.0.0.99"
    files.write_json(healers["data1"].journal / "lock.json", {"run": "one", "heartbeat": 30})
    hold.lift("new", 100)
    app.engine.running["app2"] = "new"
    assert app.fence.learn()
    app.fence.enforce(app.busy)
    app.step()
    assert (app.engine.stopped, published(app)["platform_member_behind"]) == (["app", "proxy"], 1)
    hold.releases.set_link("current", "new")
    app.step()
    assert "platform_member_behind" not in published(app)


def test_a_store_that_was_recovered_on_another_host_is_stopped(healers):
    data = healers["data1"]
    data.engine.running = {"cache": "old"}
    stored.store(healers["ops1"].settings["root"], Desired(100, replaced={"redis": ["data1"]}).as_dict())
    assert data.fence.learn()
    data.fence.enforce(data.busy)
    data.step()
    assert (data.engine.stopped, published(data)["platform_member_behind"]) == (["cache"], 1)


@pytest.mark.parametrize(("answering", "marked"), [(True, ["api-old"]), (False, [])])
def test_the_engine_is_kept_from_starting_only_what_is_behind(healers, tmp_path, monkeypatch, answering, marked):
    miss_a_deployment(healers).lift("new", 100)
    for name in ("api-old", "api-new", "redis-old"):
        labels = dict(zip(("novacorrente.tier", "novacorrente.release"), name.split("-"), strict=True))
        state = {"Name": name, "Config": {"Labels": labels}}
        files.write_json(tmp_path / "containers" / name / "config.v2.json", state)
    settings = healers["app1"].settings
    silent = {} if answering else {"addresses": dict.fromkeys(healers, "127.0.0.99")}
    files.write_json(tmp_path / "healer.json", {**settings, **silent})
    files.write_json(tmp_path / "daemon.json", {"data-root": str(tmp_path)})
    monkeypatch.setattr(before_docker, "DAEMON_SETTINGS", tmp_path / "daemon.json")
    monkeypatch.setattr(before_docker, "ASKING_SECONDS", 0)
    before_docker.main(argparse.Namespace(settings=tmp_path / "healer.json"))
    states = map(files.read_json, tmp_path.glob("containers/*/config.v2.json"))
    assert [each["Name"] for each in states if each.get("HasBeenManuallyStopped")] == marked


def make_singleton(healers, active, generation=100):
    """Gives one lock host a record in which the application is a singleton."""
    pathlib.Path(healers["app1"].settings["root"], "api/releases").mkdir(parents=True, exist_ok=True)
    desired = Desired(generation, {"api": App(singleton=True, active=active)})
    stored.store(healers["data1"].settings["root"], desired.as_dict())


def role_after_a_poll(healer):
    healer.fence.learn()
    healer.fence.follow_singletons(healer.busy)
    healer.step()
    role = singletons.role_of(healer.settings["root"], "api")
    assert published(healer)["platform_singleton_active"] == (role == "active")
    return role, len(healer.engine.restarts)


def test_a_singleton_follows_the_record(healers):
    app = healers["app1"]
    make_singleton(healers, "app1")
    assert [role_after_a_poll(app), role_after_a_poll(app)] == [("active", 1), ("active", 1)]
    make_singleton(healers, "app2", 101)
    assert role_after_a_poll(app) == ("", 2)


def test_a_host_that_is_cut_off_stops_its_singleton_until_it_is_confirmed_again(healers):
    app = healers["app1"]
    make_singleton(healers, "app1")
    role_after_a_poll(app)
    addresses, app.settings["addresses"] = app.settings["addresses"], dict.fromkeys(healers, "127.0.0.99")
    assert role_after_a_poll(app) == ("active", 1)
    app.fence.started -= singletons.LEASE_SECONDS
    app.fence.confirmed -= singletons.LEASE_SECONDS
    assert role_after_a_poll(app) == ("", 2)
    app.settings["addresses"] = addresses
    assert role_after_a_poll(app) == ("active", 3)


@pytest.mark.parametrize(
    ("active", "answering", "starts"),
    [("app1", True, True), ("app2", True, False), ("app1", False, False)],
)
def test_a_boot_starts_only_a_confirmed_singleton(healers, tmp_path, monkeypatch, active, answering, starts):
    app = healers["app1"]
    make_singleton(healers, "app1")
    role_after_a_poll(app)
    make_singleton(healers, active, 101)
    silent = {} if answering else {"addresses": dict.fromkeys(healers, "127.0.0.99")}
    files.write_json(tmp_path / "healer.json", {**app.settings, **silent})
    files.write_json(tmp_path / "daemon.json", {"data-root": str(tmp_path)})
    monkeypatch.setattr(before_docker, "DAEMON_SETTINGS", tmp_path / "daemon.json")
    monkeypatch.setattr(before_docker, "ASKING_SECONDS", 0)
    before_docker.main(argparse.Namespace(settings=tmp_path / "healer.json"))
    assert pathlib.Path(app.settings["root"], "api/singleton/active").exists() == starts
