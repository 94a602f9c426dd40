# SPDX-License-Identifier: GPL-3.0-or-later
"""Central logs, the audit trail and traces."""

from __future__ import annotations

import getpass
import json
import subprocess
import time
import uuid

import observed
import pytest
import support

pytestmark = pytest.mark.long


def found(words: str) -> list[dict]:
    return [json.loads(line) for line in observed.watch(words)]


def test_a_request_is_found_in_the_logs_and_as_a_trace():
    request, trace = uuid.uuid4().hex, uuid.uuid4().hex
    headers = {**observed.login(), "X-Request-ID": request, "traceparent": f"00-{trace}-00f067aa0ba902b7-01"}
    assert support.fetch("/api/v1/insights", headers)[0] == 200
    support.wait_for("both tiers", lambda: {"edge", "api"} <= {entry.get("tier") for entry in found(f"logs --request {request}")}, 60, 3)
    assert {entry["trace_id"] for entry in found(f"logs --request {request} --tier api")} == {trace}
    support.wait_for("the spans", lambda: all(name in "".join(observed.watch(f"trace {request}")) for name in ("GET /api/v1/insights", "mongodb find")), 30, 3)


def test_lines_of_two_minutes_without_the_store_all_arrive():
    mark, hosts = uuid.uuid4().hex, [support.group("edge")[0], support.group("mongodb")[0], observed.ops()]
    support.ssh(observed.ops(), "systemctl stop platform-logstore.service")
    try:
        for number in range(12):
            for host in hosts:
                support.ssh(host, f"logger {mark}-{number}")
            support.fetch("/health", {"X-Request-ID": f"{mark}-{number}"})
            time.sleep(10)
    finally:
        support.ssh(observed.ops(), "systemctl start platform-logstore.service")
    wanted = {(source, f"{mark}-{number}") for source in (*hosts, "edge") for number in range(12)}

    def arrived() -> set[tuple[str, str]]:
        return {(entry.get("tier") or entry["host"], entry.get("request_id") or entry.get("message", "").strip()) for entry in found(f"logs {mark}")}

    support.wait_for("all lines", lambda: wanted <= arrived(), 120, 5)


def test_the_audit_trail_has_logins_sudo_and_playbooks():
    host, mark = support.group("api")[0], uuid.uuid4().hex
    support.succeed("monitoring-audited", "-i", str(observed.SETTINGS), "-e", "tier=scheduler", playbook="playbooks/tier.yml")
    # A new login, and not the connection that the tests share.
    program, *words = support.ssh_command(host, f"sudo echo {mark}")
    subprocess.run([program, "-o", "ControlPath=none", *words], cwd=support.REPO, check=True, capture_output=True, timeout=60)
    support.wait_for("sudo", lambda: any(entry["program"] == "sudo" for entry in found(f"audit {mark} --host {host}")), 60, 3)
    assert any(entry["program"].startswith("sshd") for entry in found(f"audit 'Accepted publickey' --host {host}"))
    last = json.loads([entry for entry in found("audit playbooks") if entry["program"] == "platform-audit"][-1]["message"])
    assert (last["playbooks"], last["user"]) == (["playbooks/tier.yml"], support.environment().get("SUDO_USER") or getpass.getuser())
