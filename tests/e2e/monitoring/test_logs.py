# SPDX-License-Identifier: GPL-3.0-or-later
"""Central logs, the audit trail and traces."""

from __future__ import annotations

import getpass
import json
import shlex
import subprocess
import time
import uuid

import pytest

from harness import observed, support

pytestmark = pytest.mark.long

UNITS = "platform-logstore platform-logsearch platform-watch-log-index"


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
    support.wait_for("both tiers", lambda: {"edge", "api"} <= {entry.get("tier") for entry in found(f"logs --request {request}")}, 60, 3)
    assert {entry["trace_id"] for entry in found(f"logs --request {request} --tier api")} == {trace}
    support.wait_for("VictoriaLogs", lambda: bool(searched(f'request_id:="{request}" trace_id:="{trace}"')), 60, 2)

    def has_spans(command: str) -> bool:
        shown = support.ssh(observed.ops(), command, check=False).lower()
        return "get /api/v1/insights" in shown and "mongodb find" in shown

    support.wait_for("Zipkin", lambda: has_spans(f"curl -s 127.0.0.1:9411/zipkin/api/v2/trace/{trace}"), 60, 2)
    assert has_spans(f"platform-watch trace {request}")


def test_lines_of_two_minutes_without_the_store_all_arrive():
    mark, hosts = uuid.uuid4().hex, support.hosts()
    support.ssh(observed.ops(), f"systemctl kill --signal=KILL {UNITS}; systemctl stop {UNITS}")
    try:
        for number in range(12):
            for host in hosts:
                support.ssh(host, f"logger {mark}-{number}")
            support.fetch("/health", {"X-Request-ID": f"{mark}-{number}"})
            time.sleep(10)
    finally:
        support.ssh(observed.ops(), f"systemctl start {UNITS}")
    wanted = {(source, f"{mark}-{number}") for source in (*hosts, "edge") for number in range(12)}

    def arrived() -> set[tuple[str, str]]:
        rows = searched(f'"{mark}"')
        return {(row.get("tier") or row["host"], row.get("request_id") or row["_msg"].strip()) for row in rows}

    support.wait_for("all lines", lambda: wanted <= arrived(), 120, 5)


def test_a_full_log_disk_stops_no_application_and_loses_no_line():
    """The disk is mounted only for the store's process."""
    mark, login, started = uuid.uuid4().hex, observed.login(), support.started_at()
    inside = "nsenter --mount --target $(systemctl show --value --property=MainPID platform-logstore)"
    folder, requests = "/var/log/platform/logs", {f"{mark}-{number}" for number in range(40)}
    # It has no free inode, so it is full from the start.
    support.ssh(observed.ops(), f"{inside} mount -t tmpfs -o size=4k,nr_inodes=1 full {folder}")
    try:
        for request in requests:
            assert support.fetch("/api/v1/insights", {**login, "X-Request-ID": request})[0] == 200
            time.sleep(0.5)
        assert searched(f'"{mark}"') == []
    finally:
        support.ssh(observed.ops(), f"{inside} umount --lazy {folder}")
    assert support.started_at() == started
    query = f'tier:=api "{mark}"'
    support.wait_for("all lines", lambda: requests <= {row.get("request_id") for row in searched(query)}, 120, 3)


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
