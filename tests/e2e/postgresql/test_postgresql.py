# SPDX-License-Identifier: GPL-3.0-or-later
"""An unchanged application on three members of PostgreSQL: migrations, a rolling restart, a power cut, a partition, restores and a drill.

The platform is one of its own, on four more hosts. The fourth runs everything but the database, so faults of a member hit nothing else.
"""

from __future__ import annotations

import base64
import contextlib
import datetime
import json
import secrets
import shlex
import subprocess
import time
import typing as t

import pytest
import yaml

from harness import rollouts, scenario, small_platform, stores, support, visitors
from harness.miniflux import FEEDS

pytestmark = pytest.mark.long

HOSTS = {"pg1": 65, "pg2": 66, "pg3": 67, "pg4": 68}
MEMBERS = ["pg1", "pg2", "pg3"]
GROUPS = {"postgresql": MEMBERS, **dict.fromkeys(["edge", "app", "registry", "backup", "prometheus", "ops"], ["pg4"])}
SECRETS = ("postgresql_admin_password", "postgresql_member_password", "backup_postgresql_password", "vault_feeds_password")
PLATFORM = small_platform.Platform("postgresql", GROUPS, HOSTS, 104, {"postgresql": "postgresql:1", "feeds": "miniflux:1"}, {"feeds": FEEDS})


@pytest.fixture(scope="module", autouse=True)
def converged_lab() -> t.Iterator[None]:
    given = {name: small_platform.secret(name) for name in SECRETS}
    with PLATFORM.running(platform_postgresql=True, platform_accept_risks=["EDGE_TOO_FEW_HOSTS"], postgresql_memory_limit="512m", **given):
        yield


def psql(host: str, statement: str, seconds: int = 30) -> str:
    """The answer of a member's own server; nothing where it fails, or does not answer in time."""
    command = f"docker exec postgresql-server-1 timeout -s KILL {seconds} psql -h /tmp -U postgres -d feeds -Atc {shlex.quote(statement)}"
    return support.ssh(host, command, check=False, timeout=seconds + 30).strip()


def primaries(among: t.Iterable[str] = MEMBERS) -> list[str]:
    return [host for host in among if psql(host, "SELECT pg_is_in_recovery()") == "f"]


def primary() -> str:
    (found,) = primaries()
    return found


def ask(method: str, body: dict[str, str] | None = None) -> tuple[int, str]:
    login = base64.b64encode(f"reader:{support.hostvars('pg4')['vault_feeds_password']}".encode()).decode()
    return visitors.ask("/v1/categories", method=method, body=json.dumps(body).encode() if body else None, headers={"Authorization": f"Basic {login}"})


def add(title: str) -> tuple[int, str]:
    return ask("POST", {"title": title})


def listed() -> set[str]:
    status, body = ask("GET")
    assert status == 200, body
    return {category["title"] for category in json.loads(body)}


def wait_for_a_write(what: str) -> float:
    return support.wait_for(what, lambda: add(secrets.token_hex(6))[0] == 201, 180)


def assert_healthy() -> None:
    run = support.gate("postgresql", "final", wait=True, seconds=300)
    assert run.code == 0, run.text[-3000:]


@contextlib.contextmanager
def writes() -> t.Iterator[visitors.Traffic]:
    """Afterwards every write that was acknowledged must be there."""
    prefix = secrets.token_hex(4)
    with visitors.traffic(lambda number: add(f"{prefix}-{number}"), rate=2) as traffic:
        support.wait_for("the first writes", lambda: len(traffic.answers) > 3, 60)
        yield traffic
    print(f"{len(traffic.answers)} writes acknowledged, {len(traffic.failures)} failed")
    assert {f"{prefix}-{number}" for number in traffic.answers} - listed() == set(), "acknowledged writes are lost"


def back_up() -> None:
    for command in (["ledger"], ["run", "postgresql"]):
        code, said = stores.program(*command)
        assert code == 0 and "deferred" not in said, said


def test_the_application_has_migrated_and_writes():
    title = secrets.token_hex(4)
    assert add(title)[0] == 201 and title in listed()
    assert psql(primary(), "SELECT DISTINCT tableowner FROM pg_tables WHERE schemaname = 'public'") == "owner_feeds"
    assert support.succeed("postgresql-again").changed() == {}


def test_the_members_are_as_the_role_promises():
    scenario.verify("default/tests/test_postgresql.py")


def test_status_and_metrics_name_the_primary():
    text = support.succeed("postgresql-status", playbook="playbooks/status.yml").text
    assert "postgresql: pass, can lose 1 more" in text
    values = support.hostvars("pg4")
    login = f"user = platform:{values['prometheus_password']}"
    url = f"https://{support.address('pg4')}:9090/api/v1/query"

    def named(query: str = "patroni_primary == 1 and on (member) pg_up == 1") -> list[str]:
        command = ["curl", "--silent", "--fail", "--config", "-", "--cacert", "/etc/prometheus/platform/ca.crt", "--data-urlencode", f"query={query}", url]
        done = subprocess.run(support.ssh_command("pg4", shlex.join(command)), input=login, capture_output=True, text=True, timeout=60, cwd=support.REPO)
        return [row["metric"].get("member", "") for row in json.loads(done.stdout)["data"]["result"]] if done.returncode == 0 else []

    support.wait_for("Prometheus knows the primary", lambda: named() == [primary()], 60, 5)
    panels = yaml.safe_load((support.REPO / "roles/postgresql/meta/dashboard.yml").read_text())["panels"]
    assert [panel["title"] for panel in panels if not named(panel["query"])] == []


def test_a_rolling_restart_takes_the_primary_last_and_fails_no_request():
    before, old = rollouts.running(), primary()
    with writes() as traffic:
        support.succeed("postgresql-restart", "-e", rollouts.extra(tier="postgresql", platform_restart="postgresql"), playbook="playbooks/rolling_update.yml")
    restarted = rollouts.restarted_since(before)
    assert (sorted(restarted), restarted[-1]) == ([("postgresql", host) for host in MEMBERS], ("postgresql", old))
    traffic.assert_none_failed("writes while PostgreSQL restarts")


def test_a_power_cut_of_the_primary_loses_no_write():
    old = primary()
    with writes():
        support.cut_power(old)
        try:
            print(f"writes go on after {wait_for_a_write('a write after the power cut'):.1f} s")
        finally:
            support.switch_on(old)
        assert_healthy()
    assert primary() != old


def test_a_primary_that_is_cut_off_acknowledges_nothing():
    """The application still reaches it."""
    old = primary()
    others = [host for host in MEMBERS if host != old]
    addresses = ", ".join(map(support.address, others))
    chains = [f"add chain inet e2e {way} {{ type filter hook {way}put priority -300; }}" for way in ("in", "out")]
    rules = [f"add rule inet e2e {way} ip {side} {{ {addresses} }} drop" for way, side in (("in", "saddr"), ("out", "daddr"))]
    with writes():
        support.ssh(old, f'nft "{"; ".join(["add table inet e2e", *chains, *rules])}"')
        try:
            assert psql(old, "CREATE TABLE written_alone ()", seconds=5) == ""
            support.wait_for("another member is the primary", lambda: bool(primaries(others)), 120)
            assert primaries([old]) == [], "the old primary must have stepped down before its lock expired"
            wait_for_a_write("a write during the partition")
        finally:
            support.ssh(old, "nft delete table inet e2e")
        assert_healthy()
    assert [psql(host, "SELECT to_regclass('written_alone') IS NULL") for host in MEMBERS] == ["t"] * 3


def test_a_restore_has_exactly_the_rows_from_before_its_moment():
    back_up()
    assert add(f"before-{secrets.token_hex(4)}")[0] == 201
    wanted, moment = listed(), int(time.time()) + 2
    time.sleep(3)
    assert add(f"after-{secrets.token_hex(4)}")[0] == 201
    stores.restore("postgresql-restore", datetime.datetime.fromtimestamp(moment, datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ"), "postgresql")
    support.wait_for("the application has connected again", lambda: ask("GET")[0] == 200, 60)
    assert listed() == wanted
    wait_for_a_write("a write after the restore")


def test_a_drill_passes_and_notices_a_missing_segment():
    """Each drill removes a WAL file from a copy of the backup, and fails unless that is noticed."""
    support.succeed("postgresql-backup", playbook="playbooks/backup.yml")
    support.succeed("postgresql-drill", playbook="playbooks/restore_drill.yml")
    report = json.loads(support.ssh(stores.keeper(), "ls /srv/platform/backup/reports/*.json | tail -n 1 | xargs cat"))
    assert (set(report["systems"]), report["wrong"]) == ({"postgresql", "volumes"}, [])


def test_the_data_come_back_after_the_loss_of_all_members():
    wanted = listed()
    back_up()
    support.ssh(stores.keeper(), "systemctl stop 'platform-backup*.timer'")
    for host in MEMBERS:
        support.ssh(host, "docker ps -aq --filter label=novacorrente.tier=postgresql | xargs docker rm -f && rm -rf /srv/platform/postgresql")
    confirm = rollouts.extra(restore_confirm=support.hostvars("pg4")["platform_name"])
    support.succeed("postgresql-recovery", "-e", confirm, playbook="playbooks/disaster_recovery.yml", timeout=1800)
    support.wait_for("the application has its data", lambda: listed() == wanted, 120, 2)
    back_up()
