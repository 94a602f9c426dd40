# SPDX-License-Identifier: GPL-3.0-or-later
"""From a failure to the right person: real Prometheus and Alertmanagers with the role's files. The waits are shortened to seconds."""

from __future__ import annotations

import datetime
import json
import socket
import time

import pytest
from monitoring_hosts import Site, answering, needs, until
from people import Mail, served
from plays import BARE, run_playbook
from ports import free_ports

from ansible_collections.novacorrente.platform.plugins.module_utils._base import web

pytestmark = [pytest.mark.servers, needs("prometheus", "prometheus-alertmanager")]

QUICK = {
    r'"group_wait": "30s"': '"group_wait": "0s"',
    r'"group_wait": "900s"': '"group_wait": "8s"',
    r'"group_wait": "1800s"': '"group_wait": "16s"',
    r'"group_interval": "\w+"': '"group_interval": "1s"',
    r'"repeat_interval": "50s"': '"repeat_interval": "1s"',
    r'(for"?: "?)\d+m': r"\g<1>1s",
    r'(interval"?: "?|scrape_timeout: )1?5s': r"\g<1>1s",
}
RUNBOOKS = "https://github.com/novacorrente/platform/blob/main/docs/runbooks/alerts.md"
NOW = datetime.datetime.now(datetime.UTC)


class Inbox(list):
    def __init__(self):
        (self.port,) = free_ports(1)

    def url(self, name):
        return f"http://127.0.0.1:{self.port}/{name}"

    def take(self, request):
        self.append(request)
        return (500, "") if request.path == "/broken" else (200, "ok")

    def got(self, name):
        return [request.body for request in self if request.path == f"/{name}"]

    def told(self, alert):
        """Who was notified of a firing alert by a webhook, in order."""
        firing = [request for request in self if request.body.get("status") == "firing"]
        return [request.path[1:] for request in firing if request.body["groupLabels"]["alertname"] == alert]


@pytest.fixture
def inbox():
    with answering((inbox := Inbox()).port, inbox.take):
        yield inbox


def rota(inbox):
    """It is the second week, so Bea is on call."""
    people = [{"name": name, "webhook": inbox.url(name)} for name in ("ana", "bea", "caio")]
    return {
        "prometheus_oncall_people": people,
        "prometheus_oncall_start": f"{NOW - datetime.timedelta(days=10):%F %H:%M}",
        "prometheus_oncall_time_zone": "Asia/Tokyo",
    }


def alertmanagers(site, *hosts):
    started = []
    for host in hosts:
        site.install(host, "prometheus", "private", "files", replace=QUICK)
        started.append(site.start(host, "prometheus-alertmanager", "--cluster.peer-timeout=4s", "--cluster.settle-timeout=1s"))
    for host in hosts:
        until(lambda host=host: site.ask(host, 9093, "/-/ready"))
    return started


def fire(site, name, hosts=("ops1",), summary="", **labels):
    labels = {"alertname": name, "severity": "critical", "platform": "test", **labels}
    for host in hosts:
        site.ask(host, 9093, "/api/v2/alerts", [{"labels": labels, "annotations": {"summary": summary, "runbook_url": f"{RUNBOOKS}#{name.lower()}"}}])


def test_a_dead_member_a_lagging_secondary_and_a_failing_application_page_and_escalate(tmp_path, inbox):
    began = time.monotonic()
    apps = {"shop": {"image": "shop:1", "hosts": "edge", "port": 80, "routes": ["/shop"]}}
    groups = dict.fromkeys(["prometheus", "edge", "mongodb", "redis"], ["ops1"])
    given = {"platform_service_metrics": True, "platform_apps": apps, "prometheus_heartbeat_url": inbox.url("heartbeat")}
    channels = [{"name": "broken", "webhook": inbox.url("broken")}]
    with Site(tmp_path, groups, **given, **rota(inbox), prometheus_channels=channels) as site:
        leaf = site.authority.leaf("platform.test", "127.0.0.1")
        errors = 'haproxy_backend_http_responses_total{proxy="app_shop",code="5xx"}'
        # In place of the blackbox exporter, the host's exporter and HAProxy.
        site.enter_context(answering(site.ports[9115], lambda request: (200, f"probe_success {int('6379' not in request.path)}\n")))
        site.enter_context(answering(site.ports[9110], lambda request: (200, 'mongodb_replication_lag_seconds{tier="mongodb"} 95\n'), leaf))
        site.enter_context(answering(site.ports[8404], lambda request: (200, f"{errors} {100 * (time.monotonic() - began)}\n"), leaf))
        alertmanagers(site, "ops1")
        site.start("ops1", "prometheus", "--rules.alert.resend-delay=5s")
        for alert in ("MemberDown", "MongoDBLagging", "ApplicationFailing", "NotificationsFail"):
            until(lambda alert=alert: "ana" in inbox.told(alert))
            assert [name for name in inbox.told(alert) if name != "broken"] == ["bea", "caio", "ana"], alert
        pages = {body["groupLabels"]["alertname"]: body["alerts"][0] for body in inbox.got("bea")}
        assert pages["MongoDBLagging"]["annotations"] == {
            "summary": "MongoDB on ops1 is 1m 35s behind the primary.",
            "runbook_url": f"{RUNBOOKS}#mongodblagging",
        }
        assert pages["MemberDown"]["labels"]["tier"] == "redis"
        until(lambda: len(inbox.got("heartbeat")) > 1)
        assert set(inbox.told("Watchdog")) == {"heartbeat"}


def test_an_acknowledged_page_does_not_escalate_and_an_override_is_followed(tmp_path, inbox):
    override = {"person": "ana", "from": (NOW - datetime.timedelta(hours=1)).isoformat(), "until": (NOW + datetime.timedelta(hours=2)).isoformat()}
    with Site(tmp_path, {"prometheus": ["ops1"]}, **rota(inbox), prometheus_oncall_overrides=[override]) as site:
        alertmanagers(site, "ops1")
        fire(site, "DiskFull", severity="warning")
        fire(site, "Acknowledged")
        until(lambda: inbox.told("Acknowledged"))
        times = {"startsAt": NOW.isoformat(), "endsAt": (NOW + datetime.timedelta(hours=4)).isoformat()}
        silence = {"matchers": [{"name": "alertname", "value": "Acknowledged", "isRegex": False}], "createdBy": "ana", "comment": "mine", **times}
        site.ask("ops1", 9093, "/api/v2/silences", silence)
        fire(site, "Ignored")
        until(lambda: len(inbox.told("Ignored")) == 3)
        assert [inbox.told(alert) for alert in ("Ignored", "Acknowledged", "DiskFull")] == [["ana", "caio", "bea"], ["ana"], []]


def test_each_channel_gets_its_severities_with_the_runbook(tmp_path, inbox):
    Mail.received.clear()
    channels = [
        {"name": "pager", "pagerduty": "routing-key", "pagerduty_url": inbox.url("pagerduty"), "severities": ["critical"]},
        {"name": "tickets", "email": ["tickets@example.org"], "severities": ["warning"]},
        {"name": "all", "webhook": inbox.url("all")},
    ]
    with served(Mail) as port:
        mail = {"platform_alert_smtp_host": "127.0.0.1", "platform_alert_smtp_port": port, "platform_alert_smtp_security": "none"}
        given = {"prometheus_channels": channels, "platform_alert_webhook_url": inbox.url("secret-chat"), **mail}
        with Site(tmp_path, {"prometheus": ["ops1"]}, **given) as site:
            alertmanagers(site, "ops1")
            fire(site, "BackupLate", summary="R&D <!channel>", tier="redis")
            fire(site, "DiskFull", summary="Full.", severity="page-me-maybe")
            until(lambda: Mail.received and inbox.got("pagerduty") and len(inbox.got("all")) == len(inbox.got("secret-chat")) == 2)
            assert not any(secret in site.ask("ops1", 9093, "/api/v2/status") for secret in ("routing-key", "secret-chat"))
    (event,), (message,) = inbox.got("pagerduty"), Mail.received
    assert (event["routing_key"], event["payload"]["summary"], event["payload"]["severity"]) == ("routing-key", "[test] firing: BackupLate (redis)", "critical")
    assert f"{RUNBOOKS}#backuplate" in event["payload"]["custom_details"]["text"]
    assert (message["to"], message["subject"]) == ("tickets@example.org", "[test] firing: DiskFull")
    assert f"Runbook: {RUNBOOKS}#diskfull" in message.get_body(("plain",)).get_content()
    assert f"critical: R&amp;D &lt;!channel&gt;\nRunbook: {RUNBOOKS}#backuplate\n" in [body["attachments"][0]["text"] for body in inbox.got("secret-chat")]


@pytest.fixture
def ntfy(tmp_path):
    (port,) = free_ports(1)
    people = [{"name": "ana", "ntfy": f"http://127.0.0.1:{port}/pages"}]
    with Site(tmp_path, {"prometheus": ["ops1"]}, prometheus_oncall_people=people) as site:
        (tmp_path / "ntfy.yml").write_text(f"listen-http: 127.0.0.1:{port}\n")
        site.run("ntfy", ["ntfy", "serve", f"--config={tmp_path}/ntfy.yml"])
        until(lambda: web.fetch("127.0.0.1", port, "/v1/health"))
        alertmanagers(site, "ops1")
        yield site, lambda: list(map(json.loads, web.fetch("127.0.0.1", port, "/pages/json?poll=1").splitlines()))


@needs("ntfy")
def test_ntfy_takes_many_long_alerts_and_tells_how_many_are_left_out(ntfy):
    site, messages = ntfy
    labels = {"alertname": "DiskFull", "severity": "critical", "platform": "test"}
    annotations = {"summary": "満" * 400, "runbook_url": f"{RUNBOOKS}#diskfull"}
    alerts = [{"labels": {**labels, "member": f"app{number}"}, "annotations": annotations} for number in range(1, 10)]
    site.ask("ops1", 9093, "/api/v2/alerts", [{"labels": {**labels, "member": "app0"}}, *alerts])
    text = until(lambda: [each["message"] for each in messages() if "and 2 more" in each["message"]])[0]
    assert (text.count("Runbook: "), "Acknowledge: " in text, "<no value>" in text) == (7, True, False)


@needs("ntfy")
def test_ntfy_shows_a_page_as_text(ntfy):
    site, messages = ntfy
    fire(site, "TierDown", summary='Não "{{ 1 }}".', tier="redis")
    first, second = until(lambda: len(found := messages()) > 1 and found[:2])
    assert (first["title"], first["priority"], second["title"]) == ("[test] firing: TierDown (redis)", 5, "Not acknowledged: [test] firing: TierDown (redis)")
    assert first["message"].strip() == f'critical: Não "{{{{ 1 }}}}".\nRunbook: {RUNBOOKS}#tierdown\nAcknowledge: {site.url("ops1", 9093)}/'


def test_a_cause_inhibits_its_symptoms(tmp_path):
    groups = dict.fromkeys(["prometheus", "app", "mongodb"], ["ops1"])
    apps = {"orders": {"image": "orders:1", "hosts": "app", "uses": ["mongodb"]}}
    with Site(tmp_path, groups, platform_apps=apps) as site:
        alertmanagers(site, "ops1")
        fire(site, "TierDown", tier="mongodb")
        fire(site, "HostDown", member="data1")
        fire(site, "ApplicationFailing", tier="orders")
        fire(site, "ApplicationFailing", tier="shop")
        fire(site, "MemberDown", tier="redis", member="data1", severity="warning")
        fire(site, "MemberDown", tier="redis", member="data2", severity="warning")

        def notified():
            alerts = json.loads(site.ask("ops1", 9093, "/api/v2/alerts?inhibited=false"))
            return sorted(alert["labels"]["alertname"] + alert["labels"].get("member", "") for alert in alerts)

        assert until(lambda: len(found := notified()) < 5 and found) == ["ApplicationFailing", "HostDowndata1", "MemberDowndata2", "TierDown"]


def test_two_alertmanagers_notify_once_and_one_is_enough(tmp_path, inbox):
    hosts = ["ops1", "ops2"]
    with Site(tmp_path, {"prometheus": hosts}, **rota(inbox)) as site:
        first, _second = alertmanagers(site, *hosts)
        until(lambda: all(len(json.loads(site.ask(host, 9093, "/api/v2/status"))["cluster"]["peers"]) == 2 for host in hosts))
        fire(site, "Both", hosts)
        until(lambda: "ana" in inbox.told("Both"))
        first.kill()
        fire(site, "Survivor", ["ops2"])
        until(lambda: "caio" in inbox.told("Survivor"))
        assert (inbox.told("Both")[:3], inbox.told("Survivor")[:2]) == (["bea", "caio", "ana"], ["bea", "caio"])
    assert all(site.url(host, 9093).removeprefix("https://") in site.path("ops2", "etc/prometheus/platform/prometheus.yml").read_text() for host in hosts)


def alert_test(site, *words, **variables):
    variables["__prometheus_alertmanager_url"] = site.url("ops1", 9093)
    return run_playbook(site.home, "playbooks/alert_test.yml", "-v", "-e", json.dumps(BARE | variables), *words)


def test_a_test_alert_reaches_each_destination_once_and_a_broken_one_is_named(tmp_path, inbox):
    channels = [
        {"name": "old", "webhook": inbox.url("broken"), "chat": inbox.url("secret-chat")},
        {"name": "ana", "webhook": inbox.url("team"), "severities": ["critical"]},
        {"name": "pager", "pagerduty": "secret-key", "pagerduty_url": inbox.url("pagerduty")},
    ]
    given = {"prometheus_channels": channels, **rota(inbox)}
    with Site(tmp_path, {"prometheus": ["ops1"]}, **given) as site:
        alertmanagers(site, "ops1")
        assert "has to be one of old, ana, pager" in alert_test(site, alert_test_only="nobody")[1]
        assert "Run site.yml first" in alert_test(site, platform_alert_webhook_url=inbox.url("new"))[1]
        assert alert_test(site, "--check")[0] == 0 and not inbox
        code, shown = alert_test(site)
        assert code and "did not reach channel/old. " in shown and "failed by webhook" in shown, shown
        assert "secret-" not in shown
        assert [name for name in inbox.told("TestAlert") if name != "broken"] == ["team", "ana", "bea", "caio"]
        assert [event["event_action"] for event in inbox.got("pagerduty")] == ["trigger", "resolve"]
        assert json.loads(site.ask("ops1", 9093, "/api/v2/alerts")) == []


def test_a_test_alert_needs_no_channel(tmp_path, inbox):
    with Site(tmp_path, {"prometheus": ["ops1"]}, platform_alert_webhook_url=inbox.url("chat")) as site:
        alertmanagers(site, "ops1")
        code, shown = alert_test(site)
        assert code == 0 and "delivered" in shown, shown
    titles = [body["attachments"][0]["title"] for body in inbox.got("chat")]
    assert titles == ["[test] firing: TestAlert", "[test] resolved: TestAlert"]


def test_a_test_alert_names_a_host_that_is_off_and_fails_only_without_any_alertmanager(tmp_path, inbox):
    with Site(tmp_path, {"prometheus": ["ops1", "ops2"]}, platform_alert_webhook_url=inbox.url("chat")) as site:
        alertmanagers(site, "ops1")
        # It takes connections, and never answers.
        site.enter_context(socket.create_server((site.addresses["ops2"], site.ports[9093])))
        own = json.dumps({"__prometheus_alertmanager_url": f"https://{{{{ ansible_host }}}}:{site.ports[9093]}"})
        code, shown = alert_test(site, "-e", own)
        assert code == 0 and "delivered" in shown and "ops2 does not answer" in shown, shown
        code, shown = alert_test(site, "-e", own, "--limit", "ops2")
        assert code and "No host of the group prometheus answers" in shown, shown
