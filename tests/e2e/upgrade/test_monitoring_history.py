# SPDX-License-Identifier: GPL-3.0-or-later
"""A project of 4380a3c6 with monitoring keeps its history: unchanged, and then with VictoriaLogs and Zipkin."""

import json
import shlex
import time
import uuid

import pytest

from harness import lab_images, released, support, user_project
from harness.app_site import Site

pytestmark = pytest.mark.long

# The last one runs Prometheus.
HOSTS = {"history1": 81, "history2": 82, "history3": 83}
PROMETHEUS = 'echo "user = platform:$(cat /etc/prometheus/platform/password)" | curl -sfk --config -'


@pytest.fixture(scope="module", autouse=True)
def converged_lab():
    """The lab's own hosts are left alone."""


def entries(site, words):
    return [json.loads(line) for line in site.on_host(f"platform-watch {words}").splitlines()]


def uptime(site):
    """The seconds that the ledger has counted as up, by application and day."""
    ledger = site.on_host("systemctl start platform-watch-uptime; cat /var/lib/platform-uptime/ledger.json || echo {}")
    found = {}
    for app, account in json.loads(ledger).items():
        found.update({(app, name): day["up"] for name, day in account["days"].items()})
    return found


def history(site, mark, moment):
    url = f"https://{site.project.addresses[-1]}:9090/api/v1/query?query=max(scrape_duration_seconds)by(member)&time={moment}"
    series = json.loads(site.on_host(f"{PROMETHEUS} {shlex.quote(url)}"))["data"]["result"]
    return {
        "metrics": {each["metric"].get("member"): each["value"] for each in series},
        "logs": entries(site, f"logs {mark}"),
        "audit": entries(site, f"audit {mark}"),
    }


def test_an_upgrade_keeps_metrics_logs_the_audit_trail_and_uptime():
    with user_project.project("upgrade-history", 3, names=HOSTS) as project:
        machine, mark = project.machine, uuid.uuid4().hex
        current, machine.collections = machine.collections, released.check_out("4380a3c6") / ".ansible/collections"
        vip = project.addresses[0].rpartition(".")[0] + ".84"
        image = "go-httpbin:2.17.1"
        project.init(project.addresses, image, sources=project.answers(image)["sources"], vip=vip)
        project.play()
        site = Site(project, HOSTS, vip)
        site.on_host(f"logger line {mark}; logger --priority authpriv.notice login {mark}", host=0)
        support.wait_for("both lines", lambda: len(entries(site, f"logs {mark}")) >= 2, 90, 3)
        support.wait_for("uptime", lambda: any(uptime(site).values()), 240, 10)
        # A ledger that was lost would be counted again from the metrics. They do not have this day.
        old_day = 's/"days": {"/"days": {"2020-01-01": {"up": 7, "down": 0, "outages": []}, "/'
        site.on_host(f"sed -i {shlex.quote(old_day)} /var/lib/platform-uptime/ledger.json")
        moment = int(time.time()) - 20
        before, counted = history(site, mark, moment), uptime(site)
        assert all(before.values()) and 7 in counted.values(), (before, counted)

        machine.collections = current
        project.play()
        assert history(site, mark, moment) == before

        sources = lab_images.sources(*lab_images.STORES)
        project.edit("group_vars/all/main.yml", lambda variables: variables["registry_sources"].update(sources))
        project.play("playbooks/images.yml")
        project.play()
        search = f"curl -s 127.0.0.1:9428/logs/select/logsql/query -d query={mark} || true"
        support.wait_for("the import", lambda: f"line {mark}" in site.on_host(search), 120, 3)
        assert history(site, mark, moment) == before
        after = uptime(site)
        assert all(after[day] >= seconds for day, seconds in counted.items()), (counted, after)
        support.wait_for("Zipkin", lambda: "UP" in site.on_host("curl -s 127.0.0.1:9411/health || true"), 120, 3)
