# SPDX-License-Identifier: GPL-3.0-or-later
"""The lab's monitoring, and an on-call rotation with a receiver for pages on its Prometheus host."""

from __future__ import annotations

import datetime
import json
import shlex
import typing as t
import urllib.parse

from harness import load, rollouts, support

SETTINGS = support.REPO / ".lab" / "e2e-observed.json"
PEOPLE = ("ana", "bea", "caio")
PARTS = "platform-shipper.service 'platform-log*' 'platform-trace*' 'platform-portal*' 'platform-watch-*'"
MAIN = f"systemctl show --property MainPID --value {PARTS} platform-exporter.service 'prometheus*.service'"
# The collector's exporters, and the stores in their containers.
OTHERS = "pgrep '^(prometheus-|victoria-logs|otelcol)'; pgrep -f '[z]ipkin.server'"
MEMORY = f"for pid in $( ({MAIN}; {OTHERS}) | sort -u); do [ $pid = 0 ] || grep ^Pss: /proc/$pid/smaps_rollup; done"
RECEIVER = """
import http.server, json
class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        body = json.loads(self.rfile.read(int(self.headers["Content-Length"])))
        with open("/run/e2e-pages", "a") as stream:
            print(json.dumps({"to": self.path[1:], **body}), file=stream)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(b"ok")
http.server.HTTPServer(("127.0.0.1", 9199), Receiver).serve_forever()
"""


def ops() -> str:
    return support.group("prometheus")[0]


def converge(log: str, *args: str) -> support.Run:
    return support.succeed(f"monitoring-{log}", "-i", str(SETTINGS), *args, timeout=rollouts.ALL_TIERS)


def turn_on() -> None:
    """Ana's shift began yesterday."""
    given = {
        "platform_central_logs": True,
        "platform_traces": True,
        "prometheus_oncall_people": [{"name": name, "webhook": f"http://127.0.0.1:9199/{name}"} for name in PEOPLE],
        "prometheus_oncall_start": f"{datetime.date.today() - datetime.timedelta(days=1)} 00:00",
        "prometheus_oncall_escalation_minutes": [1],
        "prometheus_heartbeat_url": "http://127.0.0.1:9199/heartbeat",
    }
    SETTINGS.write_text(json.dumps({"all": {"vars": given}}))
    support.ssh(ops(), f"systemctl stop e2e-receiver; : > /run/e2e-pages; systemd-run --collect --unit e2e-receiver python3 -c {shlex.quote(RECEIVER)}")
    converge("on")


def pages() -> list[dict[str, t.Any]]:
    """Any of the Alertmanagers may send a notification."""
    received = [support.ssh(host, "cat /run/e2e-pages", check=False) for host in support.group("prometheus")]
    return [json.loads(line) for text in received for line in text.splitlines()]


def read(path: str, port: int = 9090, host: str = "") -> str:
    """A page of the monitoring, asked for on its own host, since the firewall admits no other machine."""
    host = host or ops()
    login = 'echo "user = platform:$(cat /etc/prometheus/platform/password)"'
    address = shlex.quote(f"https://{support.address(host)}:{port}{path}")
    return support.ssh(host, f"{login} | curl --silent --fail --insecure --config - {address}")


def get(path: str) -> t.Any:
    return json.loads(read(path))


def query(text: str) -> list[float]:
    return [float(series["value"][1]) for series in get("/api/v1/query?" + urllib.parse.urlencode({"query": text}))["data"]["result"]]


def watch(words: str) -> list[str]:
    return support.ssh(ops(), f"platform-watch {words}").splitlines()


def container(host: str, tier: str) -> dict[str, t.Any]:
    """The first one of the tier that runs, and is no proxy."""
    for each in support.containers(host):
        labels = each["Config"]["Labels"]
        is_proxy = labels.get("com.docker.compose.service") == "proxy"
        if each["State"]["Running"] and labels.get("novacorrente.tier") == tier and not is_proxy:
            return each
    raise AssertionError(f"{tier} does not run on {host}")


def login() -> dict[str, str]:
    return {"Authorization": f"Bearer {load.token()}"}
