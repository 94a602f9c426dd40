# Copyright: (c) 2026, Nova Corrente platform team
# GNU General Public License v3.0+ (see COPYING or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The role's own scripts start real servers and Sentinels, with an address of the loopback for each host."""

from __future__ import annotations

import contextlib
import pathlib
import re
import shutil
import subprocess
import typing as t

import pytest
from ports import free_ports
from templates import REPOSITORY, SECRETS, render

pytest.importorskip("redis")

import redis
from redis_servers import INSTALLED, wait_for

pytestmark = [pytest.mark.servers, pytest.mark.skipif(not INSTALLED, reason="redis-server and redis-sentinel are not installed")]

HOSTS = ["127.0.0.1", "127.0.0.2", "127.0.0.3"]


class Hosts:
    """The queue and its Sentinels, without the cache."""

    def __init__(self, root: pathlib.Path, authority: t.Any, **changes: t.Any) -> None:
        self.root, self.authority, self.changes = root, authority, changes
        self.ports = dict(zip(("cache", "queue", "sentinel"), free_ports(3), strict=True))
        self.running: dict[tuple[str, str], subprocess.Popen[bytes]] = {}

    def begin(self, host: str) -> None:
        """Start the host from an empty disk."""
        base = self.root / host
        leaf = self.authority.leaf(host)
        files = {"live/tls/ca.crt": self.authority.file.read_text(), "live/tls/tls.crt": leaf.certificate.read_text()}
        files["live/tls/private/tls.key"] = leaf.key.read_text()
        changes = {"platform_address": host, "redis_members": HOSTS, "__redis_ports": self.ports, "redis_down_after_ms": 2000, **self.changes}
        for tree, place in (("config", "etc/platform"), ("secrets", "run/secrets")):
            for path in (REPOSITORY / "roles/redis/templates/release" / tree).iterdir():
                name = path.name.removesuffix(".j2")
                text = render("redis", f"{tree}/{name}", **changes) if path.suffix == ".j2" else path.read_text(encoding="utf-8")
                files[f"{place}/{name}"] = re.sub(r"(?<![\w/])/(etc/platform|run/secrets|live|data)\b", rf"{base}/\1", text)
        for name, text in files.items():
            (base / name).parent.mkdir(parents=True, exist_ok=True)
            (base / name).write_text(text, encoding="utf-8")
        (base / "data").mkdir()
        self.write_members(host)
        for instance in ("sentinel", "queue"):
            self.start(host, instance)

    def write_members(self, host):
        text = render("redis", "members.env", "live", **{"redis_members": HOSTS, **self.changes})
        (self.root / host / "live/members.env").write_text(text.replace("/data/", f"{self.root / host}/data/"))

    def reload(self, host, instance):
        self.write_members(host)
        command = ["/bin/sh", self.root / host / "etc/platform/reload.sh", instance]
        return subprocess.run(command, capture_output=True, text=True, timeout=60)

    def start(self, host: str, instance: str) -> None:
        script = self.root / host / "etc/platform/start.sh"
        with (self.root / f"{host}-{instance}.log").open("ab") as log:
            self.running[host, instance] = subprocess.Popen(["/bin/sh", str(script), instance], stdout=log, stderr=log)

    def stop(self, host: str, instance: str) -> None:
        process = self.running.pop((host, instance))
        process.kill()
        process.wait(10)

    def lose(self, host: str) -> None:
        for instance in ("sentinel", "queue"):
            self.stop(host, instance)
        shutil.rmtree(self.root / host)

    def close(self) -> None:
        for place in list(self.running):
            self.stop(*place)

    def client(self, host: str, instance: str = "queue") -> t.Any:
        return redis.Redis(
            host=host, port=self.ports[instance], username="admin", password=SECRETS["redis_admin_password"], ssl=True, ssl_ca_certs=str(self.authority.file),
            decode_responses=True,
        )  # fmt: skip


def test_an_empty_host_in_the_place_of_the_master_does_not_empty_the_one_that_is_left(tmp_path: pathlib.Path, authority: t.Any) -> None:
    with contextlib.closing(Hosts(tmp_path, authority)) as hosts:
        for host in HOSTS:
            hosts.begin(host)
        first, second, third = map(hosts.client, HOSTS)
        wait_for(lambda: first.set("job", "1"), "the others follow the first")
        wait_for(lambda: third.get("job"), "the third has it")
        sentinel = hosts.client(HOSTS[2], "sentinel")
        wait_for(lambda: sentinel.sentinel_master("queue")["num-slaves"] == 2, "its Sentinel knows the replicas")
        # Those of the new hosts are elected again and again, and know no replica.
        sentinel.sentinel_set("queue", "down-after-milliseconds", 3_600_000)
        for host in HOSTS[:2]:
            hosts.lose(host)
        for host in HOSTS[:2]:
            hosts.begin(host)
        wait_for(lambda: third.set("another", "1"), "the one that is left is the master")
        wait_for(lambda: first.get("another") and second.get("another"), "the others follow it")
        assert [queue.get("job") for queue in (first, second, third)] == ["1"] * 3


@pytest.mark.parametrize("stopped", [["queue"], pytest.param(["queue", "sentinel"], marks=pytest.mark.rare)])
def test_an_empty_master_waits_for_the_stopped_server_that_has_the_data(tmp_path, authority, stopped):
    with contextlib.closing(Hosts(tmp_path, authority, redis_start_patience=1)) as hosts:
        for host in HOSTS:
            hosts.begin(host)
        first, second, third = map(hosts.client, HOSTS)
        wait_for(lambda: first.set("job", "1"), "the others follow the first")
        wait_for(lambda: third.get("job"), "the third has it")
        sentinel = hosts.client(HOSTS[2], "sentinel")
        wait_for(lambda: sentinel.sentinel_master("queue")["num-slaves"] == 2, "its Sentinel knows the replicas")
        third.bgrewriteaof()
        wait_for(lambda: not third.info()["aof_rewrite_in_progress"], "the third has it on its disk")
        for instance in stopped:
            hosts.stop(HOSTS[2], instance)
        for host in HOSTS[:2]:
            hosts.lose(host)
        log = tmp_path / f"{HOSTS[0]}-queue.log"
        log.unlink()
        for host in HOSTS[:2]:
            hosts.begin(host)
        started = tmp_path / HOSTS[0] / "data/queue.conf"
        wait_for(lambda: started.exists() or log.read_text().count("Waiting for") > 1, "the timeout has passed")
        assert not started.exists()

        for instance in stopped:
            hosts.start(HOSTS[2], instance)
        wait_for(lambda: first.get("job") and second.get("job"), "the empty members have the data")


@pytest.mark.rare
def test_all_begin_again_where_only_the_sentinels_have_kept_their_data(tmp_path: pathlib.Path, authority: t.Any) -> None:
    with contextlib.closing(Hosts(tmp_path, authority, redis_start_patience=5)) as hosts:
        for host in HOSTS:
            hosts.begin(host)
        first, *others = map(hosts.client, HOSTS)
        wait_for(lambda: first.set("job", "1"), "the others follow the first")
        for host in HOSTS:
            sentinel = hosts.client(host, "sentinel")
            wait_for(lambda sentinel=sentinel: sentinel.sentinel_master("queue")["num-slaves"] == 2, "each Sentinel knows the replicas")
        for place in list(hosts.running):
            hosts.stop(*place)
        for host in HOSTS:
            data = tmp_path / host / "data"
            (data / "sentinel.conf").rename(data.with_name("kept"))
            shutil.rmtree(data)
            data.mkdir()
            data.with_name("kept").rename(data / "sentinel.conf")
            for instance in ("sentinel", "queue"):
                hosts.start(host, instance)
        for host in HOSTS:
            (tmp_path / host / "data/queue.conf").touch()
        wait_for(lambda: first.set("another", "1"), "the first has begun, and the others follow it")
        wait_for(lambda: all(queue.get("another") for queue in others), "they have what it has")
        assert first.get("job") is None


def test_one_member_grows_to_three_and_stays_the_master(tmp_path, authority):
    *new, old = HOSTS
    with contextlib.closing(Hosts(tmp_path, authority, redis_members=[old], redis_start_patience=1)) as hosts:
        hosts.begin(old)
        master, sentinel = hosts.client(old), hosts.client(old, "sentinel")
        wait_for(lambda: master.set("job", "1"), "the only member takes writes")

        hosts.changes.update(redis_members=HOSTS)
        too_early = hosts.reload(old, "queue")
        assert too_early.returncode == 1 and "fewer replicas" in too_early.stderr
        assert master.set("meanwhile", "1")

        for host in new:
            hosts.begin(host)
        wait_for(lambda: all(hosts.client(host).get("job") for host in new), "the new members have the data")
        assert [hosts.reload(old, instance).returncode for instance in ("queue", "sentinel")] == [0, 0]
        assert master.config_get("min-replicas-to-write") == {"min-replicas-to-write": "1"} and master.set("then", "1")
        hosts.running[old, "sentinel"].wait(30)
        hosts.start(old, "sentinel")
        wanted = {"ip": old, "quorum": 2, "num-slaves": 2, "num-other-sentinels": 2}.items()
        wait_for(lambda: sentinel.sentinel_master("queue").items() >= wanted, "the old Sentinel is one of three")


@pytest.mark.parametrize("renewed", ["certificate", pytest.param("ca", marks=pytest.mark.rare)])
def test_a_reload_restarts_a_sentinel_only_for_files_that_it_has_not_loaded(tmp_path, authority, renewed):
    host = HOSTS[0]
    tls = tmp_path / host / "live/tls"
    with contextlib.closing(Hosts(tmp_path, authority, redis_members=[host])) as hosts:
        hosts.begin(host)
        wait_for(hosts.client(host, "sentinel").ping, "the Sentinel answers")
        process = hosts.running[host, "sentinel"]
        assert hosts.reload(host, "sentinel").returncode == 0
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(4)

        if renewed == "ca":
            (tls / "ca.crt").write_text(2 * authority.file.read_text())
        else:
            leaf = authority.leaf(host)
            shutil.copy(leaf.certificate, tls / "tls.crt")
            shutil.copy(leaf.key, tls / "private/tls.key")
        assert hosts.reload(host, "sentinel").returncode == 0
        assert process.wait(30) == 0
