# SPDX-License-Identifier: GPL-3.0-or-later
"""Central logs, the audit trail, traces and dashboards. Their servers are compiled, so they need LAB_STORES=yes."""

import contextlib
import getpass
import json
import shlex
import subprocess
import uuid

import pytest

from harness import demo, observed, support

pytestmark = [pytest.mark.rare, pytest.mark.skipif(demo.own_settings() != {}, reason="needs LAB_STORES=yes")]


def found(words: str) -> list[dict]:
    return [json.loads(line) for line in observed.watch(words)]


def searched(query: str) -> list[dict]:
    """In VictoriaLogs. The command would read the files in its place."""
    command = f"curl -sf 127.0.0.1:9428/logs/select/logsql/query --data-urlencode {shlex.quote(f'query={query}')}"
    return [json.loads(line) for line in support.ssh(observed.ops(), command, check=False).splitlines()]


def test_a_request_is_found_in_the_logs_and_as_a_trace():
    request, trace = uuid.uuid4().hex, uuid.uuid4().hex
    headers = {**observed.login(), "X-Request-ID": request, "traceparent": f"00-{trace}-00f067aa0ba902b7-01"}
    assert support.fetch("/api/v1/insights", headers)[0] == 200
    support.wait_for(
        "both tiers",
        lambda: {"edge", "api"} <= {entry.get("tier") for entry in found(f"logs --request {request}")},
        60,
        3,
    )
    assert {entry["trace_id"] for entry in found(f"logs --request {request} --tier api")} == {trace}
    support.wait_for("VictoriaLogs", lambda: bool(searched(f'request_id:="{request}" trace_id:="{trace}"')), 60, 2)

    def has_spans(command: str) -> bool:
        shown = support.ssh(observed.ops(), command, check=False).lower()
        return "get /api/v1/insights" in shown and "mongodb find" in shown

    support.wait_for("Zipkin", lambda: has_spans(f"curl -s 127.0.0.1:9411/zipkin/api/v2/trace/{trace}"), 60, 2)
    assert has_spans(f"platform-watch trace {request}")


def test_the_audit_trail_has_logins_sudo_and_playbooks():
    host, mark = support.group("api")[0], uuid.uuid4().hex
    support.succeed("monitoring-audited", "-e", "tier=scheduler", playbook="playbooks/tier.yml")
    # A new login, and not the connection that the tests share.
    program, *words = support.ssh_command(host, f"sudo echo {mark}")
    subprocess.run(
        [program, "-o", "ControlPath=none", *words], cwd=support.REPO, check=True, capture_output=True, timeout=60
    )
    support.wait_for(
        "sudo", lambda: any(entry["program"] == "sudo" for entry in found(f"audit {mark} --host {host}")), 60, 3
    )
    assert any(entry["program"].startswith("sshd") for entry in found(f"audit 'Accepted publickey' --host {host}"))
    last = json.loads(
        [entry for entry in found("audit playbooks") if entry["program"] == "platform-audit"][-1]["message"]
    )
    assert (last["playbooks"], last["user"]) == (
        ["playbooks/tier.yml"],
        support.environment().get("SUDO_USER") or getpass.getuser(),
    )


def test_every_panel_has_data_or_says_why_not():
    support.ssh(observed.ops(), "systemctl start platform-watch-uptime.service platform-watch-log-retention.service")
    names = support.ssh(observed.ops(), "ls /var/lib/platform-reports/dashboards").split()
    boards = [observed.get(f"/user/dashboards/{name}") for name in names]
    assert {"Overview", "Applications", "Backups", "MongoDB", "Neo4j", "Redis", "MinIO"} <= {b["title"] for b in boards}
    # A panel's description is its reason to be empty.
    queries = [panel["targets"][0]["expr"] for board in boards for panel in board["panels"] if not panel["description"]]
    with contextlib.suppress(AssertionError):
        support.wait_for("data", lambda: all(map(observed.query, queries)), 120, 10)
    assert [query for query in queries if not observed.query(query)] == []
