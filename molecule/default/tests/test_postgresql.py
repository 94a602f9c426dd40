# SPDX-License-Identifier: GPL-3.0-or-later
from __future__ import annotations

import json
import typing as t

import checks

if t.TYPE_CHECKING:
    from testinfra.host import Host

testinfra_hosts = ["ansible://postgresql"]

Containers = dict[str, dict[str, t.Any]]
Value = t.Callable[[str], t.Any]


def sql(host: Host, containers: Containers, statement: str) -> str:
    return str(host.check_output("docker exec %s psql -h /tmp -U postgres -Atc %s", containers["server"]["Id"], statement))


def test_containers_are_confined_and_show_no_secret(host: Host, value: Value, containers: Containers, secrets: dict[str, str]) -> None:
    assert set(containers) == {"etcd", "server", "transaction", "session", "router", "exporter"}
    checks.assert_confined(containers)
    checks.assert_current_release(host, value("platform_root"), "postgresql", containers)
    checks.assert_secret_files(host, value("platform_root"), "postgresql", value("__postgresql_uid"))
    checks.assert_no_secret(containers, {**secrets, **value("__postgresql_passwords")})


def test_listens_only_on_the_hosts_own_address(host: Host, value: Value) -> None:
    ports = value("__postgresql_ports")
    # One of them is open only during a restore.
    expected = {(value("platform_address"), port) for name, port in ports.items() if name != "restore"}
    assert {(address, port) for address, port in checks.listeners(host) if port in ports.values()} == expected


def test_refuses_plain_text_and_clients_without_a_password(host: Host, value: Value, containers: Containers) -> None:
    for mode, refusal in (("disable", "no encryption"), ("require", "no password supplied")):
        target = f"host={value('platform_address')} user=admin dbname=postgres sslmode={mode}"
        assert refusal in host.run("docker exec %s psql --no-password %s -c 'SELECT 1'", containers["server"]["Id"], target).stderr


def test_every_password_is_stored_as_scram_and_pages_have_checksums(host: Host, containers: Containers) -> None:
    assert sql(host, containers, "SELECT bool_and(rolpassword LIKE 'SCRAM-SHA-256$%') FROM pg_authid") == "t"
    assert sql(host, containers, "SHOW data_checksums") == "on"


def test_buffers_follow_from_the_memory_limit(host: Host, containers: Containers) -> None:
    assert int(sql(host, containers, "SELECT pg_size_bytes(current_setting('shared_buffers'))")) == containers["server"]["HostConfig"]["Memory"] // 4


def test_sees_one_leader_whose_replicas_confirm_commits(host: Host, value: Value) -> None:
    ca_file, url = f"{value('platform_root')}/postgresql/live/tls/ca.crt", f"https://{value('platform_address')}"
    members = json.loads(checks.get(host, f"{url}:8008/cluster", ca_file).body)["members"]
    assert sorted(member["role"] for member in members) == ["leader", *["quorum_standby"] * (len(value("__postgresql_hosts")) - 1)]
    leader = next(member["name"] for member in members if member["role"] == "leader")
    assert json.loads(checks.get(host, f"{url}:8009/ready", ca_file).body) == {"primary": leader, "poolers": True, "drained": False}
