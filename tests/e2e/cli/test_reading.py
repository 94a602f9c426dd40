# SPDX-License-Identifier: GPL-3.0-or-later
"""logs, status, open and doctor."""

import json
import socket
import ssl
import urllib.error
import urllib.parse
import urllib.request

import pytest

from harness import support

pytestmark = pytest.mark.long


def test_logs_of_the_edge_a_database_a_job_and_a_service(shop):
    shop.get("/seen-at-the-edge")
    shop.ssh("systemctl start platform-job-report")
    support.wait_for("the edge's line", lambda: shop.corrente("logs", "edge", "--since=5m", "--grep=seen-at-the-edge").stdout, 20, 1)
    assert b"node1/server" in shop.corrente("logs", "postgresql").stdout
    assert b"platform-job-report" in shop.corrente("logs", "report").stdout
    assert len(shop.corrente("logs", "prometheus", "-n", "3").stdout.splitlines()) == 3
    lines = [json.loads(line) for line in shop.corrente("logs", "shop", "--json").stdout.splitlines()]
    assert lines == sorted(lines, key=lambda line: line["time"]) and {line["origin"] for line in lines} == {"node1/app", "node2/app"}
    assert {line.split()[1] for line in shop.corrente("logs", "shop", "--host=node2").stdout.splitlines()} == {b"node2/app"}


def test_status_names_a_stopped_member(shop):
    container = shop.ssh("docker ps -q -f label=novacorrente.tier=report | xargs docker stop").strip()
    try:
        report = json.loads(shop.corrente("status", "--json", status=1).stdout)
    finally:
        shop.ssh(f"docker start {container}")
    assert [(each["tier"], each["state"]) for each in report["members"] if each["state"] != "healthy"] == [("report", "exited")]
    support.wait_for("its health", lambda: shop.corrente("status", status=None).returncode == 0, 60, 1)
    assert "postgresql" in json.loads(shop.corrente("status", "--full", "--json", status=None).stdout)["text"]


def test_the_tunnel_reaches_the_page_and_ends_with_a_killed_command(shop):
    with shop.started("open", "--no-browser") as process:
        url = process.stdout.readline().decode().strip()
        trust = urllib.request.HTTPSHandler(context=ssl.create_default_context(cafile=shop.project.ca_file()))
        with pytest.raises(urllib.error.HTTPError, match="401"):
            urllib.request.build_opener(trust, urllib.request.ProxyHandler({})).open(url, timeout=30)
        process.kill()

    def is_closed():
        with socket.socket() as client:
            return client.connect_ex(("127.0.0.1", urllib.parse.urlsplit(url).port)) != 0

    support.wait_for("the tunnel's end", is_closed, 20, 1)


def test_doctor_passes_and_names_the_fix_of_a_wrong_login(shop):
    shown = shop.corrente("doctor").stdout.decode()
    assert "pass validation" in shown and f"Set its A record to {shop.project.addresses[0]}" in shown
    assert b"ssh-add" in shop.corrente("doctor", "-u", "nobody", status=1).stdout
