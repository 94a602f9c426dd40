# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente blocked` finds in the logs of real nginx and HAProxy, and whether its lines allow the requests."""

from unittest import mock

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.refusals import Policy, refusals
from ansible_collections.novacorrente.platform.programs.ops import blocked

pytestmark = pytest.mark.servers

JSON = {"Content-Type": "application/json"}
REQUESTS = [
    ("/shop/search/12?q=<script>alert(1)</script>",),
    ("/shop/sql?filter[a]=1'%20or%201=1--",),
    ("/blog/open?file=../a",),
    ("/blog/scan", "GET", None, {"User-Agent": "nikto"}),
    ("/wiki/edit", "POST", '{"html": "<script>alert(1)</script>"}', JSON),
    ("/wiki/broken", "POST", "{", JSON),
]


def explained(edge, last, limits=(), request_id=""):
    edge.events(last.headers["X-Request-ID"])
    containers = [{"service": name, "id": edge.container(name)} for name in edge.services]
    with mock.patch.object(blocked, "members", return_value=containers):
        log = blocked.blocked(0, request_id)
    return refusals(log["lines"], log["bans"], Policy(limits, 600))


def allowing(found, variable):
    return {variable: yaml.safe_load("\n".join(line for each in found for line in each.allow[variable]))}


@pytest.mark.parametrize("profile", ["standard", pytest.param("strict", marks=pytest.mark.rare)])
def test_its_exclusions_allow_these_requests_and_no_others(make_edge, profile):
    settings = {"platform_security_profile": profile, "edge_waf_mode": "block"}
    with make_edge(**settings) as edge:
        answers = [edge.ask(*request) for request in REQUESTS]
        found = explained(edge, answers[-1])
        assert [each.request["request_id"] for each in found] == [each.headers["X-Request-ID"] for each in answers]
        assert explained(edge, answers[1], request_id=answers[1].headers["X-Request-ID"]) == [found[1]]
        assert "(SQL injection) in ARGS:filter[a]" in found[1].why
        edge.reload(**settings, **allowing(found, "edge_waf_exclusions"))
        assert [edge.ask(*request).status for request in REQUESTS] == [200] * len(REQUESTS), found
        assert edge.ask("/shop/search?other=<script>alert(1)</script>").status == 403


def test_a_limit_and_a_ban(make_edge):
    limits = [{"application": "shop", "rate": 1, "per": "minute", "burst": 0}]
    with make_edge(edge_limits=limits, edge_ban_after=2) as edge:
        answers = [edge.ask(path, headers={"Accept": "text/html"}) for path in ("/shop", "/shop", "/shop", "/blog")]
        found = explained(edge, answers[-1], limits)
        assert [each.kind for each in found] == ["rate", "rate", "ban"] and "edge_limits[0].rate" in found[0].why
        edge.reload(edge_limits=limits, edge_ban_after=2, **allowing(found[2:], "edge_unlimited_networks"))
        assert {edge.ask("/shop").status for _try in range(4)} == {200}


def test_an_edge_without_protection(make_edge):
    with make_edge(platform_security_profile="basic", edge_request_rate=1, edge_request_burst=1) as edge:
        edge.ask("/shop", "POST", None, {"Content-Length": "2000000"})
        answers = [edge.ask("/shop") for _try in range(10)]
        assert {each.kind for each in explained(edge, answers[-1])} == {"size", "limit"}
