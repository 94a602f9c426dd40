# SPDX-License-Identifier: GPL-3.0-or-later
"""Alerts as people get them, from a real Alertmanager with the role's own configuration."""

from __future__ import annotations

import datetime
import http.server
import json
import pathlib
import re
import shutil
import subprocess
import time
import typing as t
import urllib.request

import pytest
from people import Mail, served, started
from ports import free_ports
from templates import render

ALERTMANAGER = shutil.which("prometheus-alertmanager")
pytestmark = [pytest.mark.servers, pytest.mark.skipif(ALERTMANAGER is None, reason="needs an alertmanager binary (Debian: prometheus-alertmanager)")]


def test_an_alert_reaches_people_by_webhook_and_mail(tmp_path: pathlib.Path) -> None:
    posted: list[dict[str, t.Any]] = []

    class Hook(http.server.BaseHTTPRequestHandler):
        def do_POST(self) -> None:
            posted.append({"path": self.path, **json.loads(self.rfile.read(int(self.headers["Content-Length"])))})
            self.send_response(200)
            self.end_headers()

    Mail.received.clear()
    with served(Hook) as hook, served(Mail) as mail:
        channels = {
            "platform_alert_webhook_url": f"http://127.0.0.1:{hook}/secret-word",
            "platform_alert_smtp_host": "127.0.0.1",
            "platform_domain": "data.example.org",
            "platform_alert_smtp_port": mail,
            "platform_alert_smtp_security": "none",
            "platform_alert_email_to": ["data@example.org"],
        }
        text = render("prometheus", "etc/prometheus/platform/routing.yml", "private", **channels)
        (tmp_path / "alertmanager.yml").write_text(text.replace('"group_wait": "30s"', '"group_wait": "0s"'), encoding="utf-8")
        (port,) = free_ports(1)
        address = f"http://127.0.0.1:{port}"
        command = [str(ALERTMANAGER), f"--config.file={tmp_path}/alertmanager.yml", f"--storage.path={tmp_path}/data", "--cluster.listen-address="]
        with started([*command, f"--web.listen-address=127.0.0.1:{port}"], address, tmp_path / "log"):
            alert = {
                "labels": {"alertname": "BackupLate", "tier": "mongodb", "severity": "critical", "platform": "test"},
                "annotations": {"summary": "R&D <!channel> is late."},
                "startsAt": datetime.datetime.now(datetime.UTC).isoformat(),
            }
            request = urllib.request.Request(f"{address}/api/v2/alerts", json.dumps([alert]).encode(), {"Content-Type": "application/json"})
            urllib.request.urlopen(request, timeout=10).close()
            deadline = time.monotonic() + 20
            while not (posted and Mail.received) and time.monotonic() < deadline:
                time.sleep(0.1)
    log = (tmp_path / "log").read_text(encoding="utf-8")
    assert posted and Mail.received, log
    title, told = "[test] firing: BackupLate (mongodb)", "critical: R&D <!channel> is late."
    (attachment,) = posted[0]["attachments"]
    assert (posted[0]["path"], attachment["title"], attachment["text"].strip()) == ("/secret-word", title, "critical: R&amp;D &lt;!channel&gt; is late.")
    assert attachment["fallback"] == title
    message = Mail.received[0]
    assert (message["subject"], message["to"]) == (title, "data@example.org")
    assert next(part.get_payload(decode=True) for part in message.walk() if not part.is_multipart()).strip().decode() == told
    assert Mail.greetings[-1] == "data.example.org" and message["Message-ID"]
    assert "secret-word" not in log


def test_where_nobody_is_named_alertmanager_tells_nobody(tmp_path: pathlib.Path) -> None:
    text = render("prometheus", "etc/prometheus/platform/routing.yml", "private")
    (tmp_path / "alertmanager.yml").write_text(text, encoding="utf-8")
    (port,) = free_ports(1)
    files = [f"--config.file={tmp_path}/alertmanager.yml", f"--storage.path={tmp_path}/data", "--cluster.listen-address="]
    address = f"http://127.0.0.1:{port}"
    with (
        started([str(ALERTMANAGER), *files, f"--web.listen-address=127.0.0.1:{port}"], address, tmp_path / "log"),
        urllib.request.urlopen(f"{address}/api/v2/receivers", timeout=10) as answer,
    ):
        assert {"name": "nobody"} in json.load(answer)
    assert not re.search(r'_configs": \[\{', text)


@pytest.mark.skipif(shutil.which("promtool") is None, reason="needs promtool (Debian: prometheus)")
def test_failed_notifications_are_an_alert(tmp_path: pathlib.Path) -> None:
    (tmp_path / "rules.yml").write_text(render("prometheus", "etc/prometheus/platform/rules/platform.yml", "files"), encoding="utf-8")
    counts = {"email": "0+1x5", "slack": "3+0x5"}
    series = [{"series": f'alertmanager_notifications_failed_total{{member="ops1",integration="{by}"}}', "values": values} for by, values in counts.items()]
    firing = {"expr": 'count by (integration) (ALERTS{alertname="NotificationsFail",alertstate="firing"})', "eval_time": "5m"}
    case = {"interval": "1m", "input_series": series, "promql_expr_test": [{**firing, "exp_samples": [{"labels": '{integration="email"}', "value": 1}]}]}
    (tmp_path / "test.yml").write_text(json.dumps({"rule_files": ["rules.yml"], "tests": [case]}), encoding="utf-8")
    done = subprocess.run(["promtool", "test", "rules", "test.yml"], cwd=tmp_path, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stdout + done.stderr
