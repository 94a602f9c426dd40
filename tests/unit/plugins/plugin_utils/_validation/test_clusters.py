# SPDX-License-Identifier: GPL-3.0-or-later
"""Groups and their members, for tiers that have no rule of their own."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.catalog import Source, build, unplaced
from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.clusters import check_groups
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.report import report
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.risks import accept_risks
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import judge, only, platform, shrink


def test_a_good_platform_has_no_findings() -> None:
    findings = judge(*platform())
    assert findings.codes() == [], report(findings.sorted())


@pytest.mark.parametrize(
    ("members", "codes"),
    [
        ({"edge": ["edge1"]}, {"EDGE_TOO_FEW_HOSTS"}),
        ({"api": ["app1"]}, {"API_TOO_FEW_HOSTS"}),
        ({"worker": ["app2"]}, {"WORKER_TOO_FEW_HOSTS"}),
        ({"scheduler": ["app1"]}, {"SCHEDULER_TOO_FEW_HOSTS"}),
        ({"api": ["app1", "data1"]}, {"API_ZONE_LOSS"}),
        ({"registry": []}, set()),
        # The routes of the API need an edge: test_tier.py. The workers reach S3 through their own proxy.
        ({"api": [], "edge": []}, set()),
        ({"minio": []}, {"GROUP_MISSING"}),
        ({"api": [], "worker": [], "edge": [], "minio": []}, set()),
        ({"api": [], "worker": [], "scheduler": [], "minio": [], "redis": []}, set()),
        (dict.fromkeys(["api", "worker", "scheduler", "minio", "redis", "edge", "registry"], []), {"GROUP_MISSING"}),
    ],
)
def test_topology(members: dict[str, list[str]], codes: set[str]) -> None:
    findings = shrink(**members)
    assert set(findings.codes()) == codes, report(findings.sorted())


def test_a_misspelt_group_is_recognised() -> None:
    hosts, groups = platform()
    groups["reddis"] = groups.pop("redis")
    assert "did you mean the group reddis?" in only(judge(hosts, groups), "GROUP_MISSING").message


def test_an_optional_tier_is_missed_only_where_it_is_asked_for() -> None:
    _hosts, groups = platform()
    for asked, codes in (([], []), (["neo4j"], ["GROUP_MISSING"])):
        findings = Findings()
        check_groups(findings, groups, build(own_sources(), groups), unplaced(own_sources()), asked)
        assert findings.codes() == codes


@pytest.mark.parametrize(("routes", "codes"), [([], []), ([{"path": "/"}], ["GROUP_MISSING"])])
def test_only_routes_need_the_edge(routes, codes):
    hosts, _groups = platform()
    assert judge({"app1": hosts["app1"]}, {"app": ["app1"]}, Source("shop", "app", "", {"group": "app", "routes": routes})).codes() == codes


def test_a_tier_from_outside_has_codes_of_its_own():
    cache = Source("cache", "cache", "", {"group": "caches", "members": {"minimum": 2}})
    hosts, groups = platform(all={"platform_accept_risks": ["CACHE_TOO_FEW_HOSTS"]})
    (finding,) = judge(hosts, {**groups, "caches": ["app1"]}, cache).sorted()
    assert (finding.code, finding.level, finding.variable) == ("CACHE_TOO_FEW_HOSTS", "error", "group caches")
    assert accept_risks([finding], hosts)[0].accepted_risk
    assert judge(hosts, {**groups, "caches": ["app1", "data1"]}, cache).codes() == ["CACHE_ZONE_LOSS"]
    assert judge(hosts, groups).codes() == ["RISK_UNKNOWN"]


@pytest.mark.parametrize(("given", "codes"), [(["frontend"], []), (["nginx"], []), ([], ["IMAGE_MISSING"])])
def test_one_of_two_images_is_enough(given, codes):
    hosts, groups = platform()
    images = hosts["edge1"]["platform_images"]
    images.update(dict.fromkeys(given, images.pop("frontend")))
    assert judge(hosts, groups).codes() == codes
