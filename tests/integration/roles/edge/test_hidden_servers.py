# SPDX-License-Identifier: GPL-3.0-or-later
"""A hidden path is hidden in all its spellings, with real nginx and HAProxy."""

import pytest

pytestmark = pytest.mark.servers

HIDDEN = [{"path": "/app/internal", "hidden": True}, {"path": "/app/v1.0/ready", "exact": True, "hidden": True}]
OPEN = {"host": "open.test"}
APPS = {
    "shop": {"port": 80, "metrics": "/metrics", "routes": ["/", "/app/", *HIDDEN, "/app/internal/public"]},
    "stripped": {"port": 80, "metrics": "/Stats/", "routes": [{"path": "/s", "strip": True}]},
    "encoded": {"port": 80, "metrics": "/e/m%C3%A9", "routes": ["/e/"]},
    "open": {"port": 80, "metrics": "/metrics", "routes": [OPEN, {**OPEN, "path": "/metrics"}]},
    "other": {"port": 80, "routes": ["/other", {"path": "/app/v1.0/ready", "exact": True}]},
}
REFUSED = {
    "itself": "/metrics /metrics?a=1 /app/internal /app/internal/x /s/Stats/ /e/m%C3%A9",
    "trailing slash": "/metrics/ /metrics//?a=1 /app/v1.0/ready/ /s/Stats",
    "case": "/METRICS /Metrics/ /APP/internal /app/Internal/x /app/v1.0/READY /s/stats /e/M%c3%a9",
    "doubled slashes": "//metrics ///METRICS// /app//INTERNAL /s//stats",
    "encoding": "/%6detrics /%4DETRICS /metrics%2f /%2fmetrics /app%2FInternal /%256detrics /metrics%0a /metrics%20",
    "parameters": "/metrics;a /metrics/;a=1 /;a/metrics /app;a/internal/x /s/stats;a",
    "encoded parameters": "/app;a%2fb/%69nternal /metrics%3ba",
    "backslash": r"/metrics\ /app\internal /app%5Cinternal%5cx",
    "dots": "/./METRICS /.;/metrics /a/..;/metrics /a/%2e%2e;b/metrics",
    "leaving it": "/app/internal/../x /app/internal/a%2f..%2f..%2fx",
}
SERVED = """
    / /metricsx /metrics/chart /a/metrics /app/internals /app/internal/public/x /app/v1x0/READY /app/v1.0/ready/x
    /a;b=/c /a?next=/../metrics /a..b/... /s/statsx /s/metrics /app/v1.0/ready /other/a%2f..%2fb
"""


@pytest.fixture(scope="module")
def edge(make_edge):
    with make_edge(apps=APPS, platform_security_profile="basic", edge_serves_files=False) as running:
        yield running


@pytest.mark.parametrize("kind", REFUSED)
def test_no_spelling_reaches_the_application(edge, kind):
    paths = REFUSED[kind].split()
    assert {path: edge.ask(path).status for path in paths} == dict.fromkeys(paths, 404)


def test_similar_paths_and_other_applications_are_served(edge):
    assert {path: edge.ask(path).status for path in SERVED.split()} == dict.fromkeys(SERVED.split(), 200)


def test_metrics_with_a_route_of_their_own_stay_public(edge):
    assert [edge.ask(path, headers={"Host": "open.test"}).status for path in ("/metrics", "/METRICS")] == [200, 200]


@pytest.mark.parametrize("part", ["/", ";", "/;", ";%2f", "/.;a"])
def test_a_long_path_does_not_exhaust_the_patterns(edge, part):
    assert edge.ask(f"/metrics{part * 500}/x").status == 200
