# SPDX-License-Identifier: GPL-3.0-or-later
"""The entry page of one host, in Chromium. A real Prometheus serves it from two days of made-up measurements."""

import contextlib
import math
import subprocess
import time

import entry_page
import pytest
from entry_page import fits, marks, peaks
from monitoring_hosts import PASSWORD, Site, needs, until
from playwright.sync_api import expect

from ansible_collections.novacorrente.platform.programs.watch import metrics, readings, rollouts

pytestmark = [pytest.mark.servers, needs("prometheus", "promtool", "chromium")]

DAY, GIB, DIGEST = 86400, 2**30, "@sha256:" + "3f" * 32
APPS = {"shop": {"image": "shop:1", "hosts": "edge", "port": 80, "routes": ["/"]}}
DISK = 'member="node1",device="/dev/vda1",mountpoint="/"'
FREE, ERRORS = f"node_filesystem_avail_bytes{{{DISK}}}", 'app:errors:rate5m{app="shop"}'
BACKUP = 'backup_last_result{tier="redis"}'
ANSWERS = 'haproxy_backend_http_responses_total{proxy="app_shop",code="%s"}'
# A number, or a function of the seconds from now. A bad release failed twice a second, for longer than a window.
HEALTHY = {
    **{f'member:up{{tier="{tier}",member="node1"}}': 1 for tier in ("shop", "redis", "postgresql")},
    'pg_static{tier="postgresql",short_version="17.6.0"}': 1,
    ANSWERS % "2xx": lambda at: 1e7 + 20 * at + 900 * math.sin(at / 99),
    ANSWERS % "5xx": lambda at: 2 * min(max(at + 1800, 0), 90),
    'haproxy_backend_response_time_average_seconds{proxy="app_shop"}': 0.042,
    'app:requests:rate5m{app="shop"}': 20,
    ERRORS: 0,
    FREE: lambda at: GIB * (30.5 - at / DAY),
    f"node_filesystem_size_bytes{{{DISK}}}": 80 * GIB,
    f"node_filesystem_readonly{{{DISK}}}": 0,
    'backup_recovery_point_timestamp_seconds{tier="redis"}': time.time(),
    'restore_drill_last_success_timestamp_seconds{tier="redis"}': time.time(),
    BACKUP: 1,
}


def reported(reports, now):
    """What the host's own programs publish."""
    for tag, outcome, age in (("1.0", "succeeded", 9000), ("1.1", "rolled_back", 1820), ("1.2", "succeeded", 600)):
        run = {"run": str(age), "outcome": outcome, "started": now - age, "text": "shop", "report": ""}
        releases = {"shop": {"image": f"a.test:5000/shop:{tag}{DIGEST}", "outcome": outcome}}
        rollouts.record(reports, {**run, "releases": releases}, now - age + 90)
    samples = list(metrics.parse((reports / "metrics/rollouts.prom").read_text()))
    for tier, tag in {"shop": ":1.2", "redis": ""}.items():
        config = {"Image": tier + tag + DIGEST, "Labels": {"novacorrente.tier": tier}, "Env": ["REDIS_VERSION=8.2.1"]}
        state = {"State": {"Status": "running"}, "RestartCount": 0, "HostConfig": {"Memory": 0}}
        samples += readings.member({"Name": tier, "Config": config, **state}, {})
    lines = metrics.text_of(sample.labelled(member="node1") for sample in samples).splitlines()
    return dict(line.rsplit(" ", 1) for line in lines)


@pytest.fixture(scope="module")
def browser():
    with entry_page.chromium() as browser:
        yield browser


@contextlib.contextmanager
def opened(browser, home, changes, history=2 * DAY, apps=APPS):
    groups = dict.fromkeys(["prometheus", "edge", "backup", "redis", "postgresql"], ["node1"])
    with Site(home, groups, platform_small_monitoring=True, platform_apps=apps) as site:
        site.install("node1", "prometheus", "private", "files", "dashboards", replace={"(?s)rule_files.*": ""})
        now, lines = int(time.time()), []
        series = {**HEALTHY, **reported(site.path("node1", "var/lib/platform-reports"), now), **changes}
        for at in [*range(-history, -3600, 300), *range(-3600, 0, 5)]:
            lines += [f"{name} {value(at) if callable(value) else value} {now + at}" for name, value in series.items()]
        (home / "past").write_text("\n".join([*lines, "# EOF\n"]))
        fill = ["promtool", "tsdb", "create-blocks-from", "openmetrics", "--max-block-duration=200h", home / "past"]
        subprocess.run([*fill, site.path("node1", "var/lib/prometheus/metrics2")], check=True)
        site.start("node1", "prometheus")
        until(lambda: site.query("node1", "member:up"))
        with entry_page.logged_in(browser, site.url("node1", 9090), "platform", PASSWORD) as page:
            answer = page.goto("/consoles/index.html")
            assert answer.ok, answer.text()
            yield page


def test_charts_have_the_releases_of_their_time_and_tables_have_known_versions(browser, tmp_path):
    with opened(browser, tmp_path, {}) as page:
        expect(page.locator("#status .good")).to_have_text("Everything on this page is healthy.")
        assert (peaks(page, "Errors"), peaks(page, "Latency")) == ([2, 0], [42])
        assert marks(page, "Errors") == ["1.2 succeeded", "1.1 rolled back"]
        expect(page.locator("[data-name=Version]")).to_have_text(["1.2", "17.6", "8.2.1"])
        assert " ".join(page.locator("#hosts tbody").inner_text().split()) == "node1 / 62 % 30.5GiB 30 days"
        for width in (360, 1280):
            page.set_viewport_size({"width": width, "height": 800})
            page.screenshot(path=tmp_path / f"{width}.png", full_page=True)
            assert fits(page)
        page.get_by_role("link", name="1 day").click()
        expect(page.locator("mark")).to_have_count(9)
        assert peaks(page, "Errors")[0] > 0


def test_an_application_s_own_panels_are_drawn_and_their_text_stays_text(browser, tmp_path):
    title = 'Queue <b>"a"</b> `}}'
    panels = [{"title": title, "query": 'mail_queue{kind!="}}"}', "legend": "{kind} mail"}]
    panels.append({"title": "Failed", "query": "mail_failed", "empty": "No mail has failed."})
    apps = {**APPS, "mail": {"image": "mail:1", "hosts": "edge", "dashboard": {"title": "Mail", "panels": panels}}}
    queues = {'mail_queue{kind="new"}': 7, 'mail_queue{kind="old"}': 3}
    with opened(browser, tmp_path, queues, history=3600, apps=apps) as page:
        mail = page.locator("article", has=page.get_by_role("heading", name="mail"))
        expect(mail.locator("figcaption")).to_have_text([title, "Failed"])
        assert peaks(page, "Queue") == [7, 3]
        expect(mail).to_contain_text("old mail")
        expect(mail).to_contain_text("No mail has failed.")


@pytest.mark.parametrize(
    ("changes", "level", "text"),
    [
        pytest.param({ERRORS: 5}, "critical", "shop is failing.", marks=pytest.mark.rare),
        pytest.param({FREE: lambda at: GIB * (30 - 3 * at / DAY)}, "warning", "/ on node1 is filling up.", marks=pytest.mark.rare),
        ({FREE: 6 * GIB, BACKUP: 0}, "critical", "The backup of redis failed. / on node1 is almost full."),
    ],
)
def test_the_headline_is_the_worst_state(browser, tmp_path, changes, level, text):
    with opened(browser, tmp_path, changes) as page:
        expect(page.locator(f"#status .{level}")).to_have_text(text)


@pytest.mark.rare
def test_a_new_host_has_no_forecast(browser, tmp_path):
    with opened(browser, tmp_path, {FREE: lambda at: GIB * (30 - at / 600)}, history=3600) as page:
        expect(page.locator("#hosts")).to_contain_text("unknown on the first day")
        expect(page.locator("#status .good")).to_be_visible()
