# SPDX-License-Identifier: GPL-3.0-or-later
"""The edge's settings: what is refused, what the profiles turn on, and the firewall behind a load balancer."""

from __future__ import annotations

import hashlib
import io
import re
import tarfile

import pytest
import yaml
from applications import catalog_with
from templates import evaluate, inventory, render, thirteen_hosts

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import greater_than, protection
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.rule_set import read_rule_set
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.edge_settings import check_edge_settings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.tier import Tier

APPS = {"shop": {"port": 80, "routes": ["/shop"]}, "job": {}}
SETTINGS = {"edge_waf_mode": "block", "edge_waf_applications": {}, "edge_ban_after": 0, "edge_max_body_mib": 1}
BALANCED = {"edge_load_balancer_networks": ["198.51.100.0/28"]}


def exclusion(**keys):
    return {"edge_waf_exclusions": [{"application": "shop", "rules": [942100], "reason": "A reason.", **keys}]}


@pytest.mark.parametrize(
    ("values", "variables"),
    [
        ({**exclusion(path="/shop/a.b", targets=["ARGS:user[name]"]), **BALANCED, "edge_proxy_protocol": True, "edge_waf_applications": {"api": False}}, []),
        ({"edge_waf_applications": {"shops": "block"}}, ["A key of edge_waf_applications"]),
        ({"edge_waf_applications": {"shop": True}}, ["edge_waf_applications.shop"]),
        (exclusion(path="/shop/promoções/@a b/50%", targets=["ARGS:descrição", r"ARGS:a\xe7"]), []),
        (exclusion(path="/shop?q=1"), ["edge_waf_exclusions[0].path"]),
        (exclusion(path="/" + "ç" * 400), ["edge_waf_exclusions[0].path"]),
        (exclusion(targets=["ARGS:a\u202e"]), ["edge_waf_exclusions[0].targets"]),
        (exclusion(targets=["ARGS:"]), ["edge_waf_exclusions[0].targets"]),
        (exclusion(rules=[], path="/%2F"), ["edge_waf_exclusions[0]"]),
        (exclusion(application="job"), ["edge_waf_exclusions[0].application"]),
        (exclusion(path="/shop' ;"), ["edge_waf_exclusions[0].path"]),
        (exclusion(path="/shop\n"), ["edge_waf_exclusions[0].path"]),
        (exclusion(targets=['ARGS:a",ctl:ruleEngine=Off']), ["edge_waf_exclusions[0].targets"]),
        (exclusion(rules="942100"), ["edge_waf_exclusions[0].rules"]),
        (exclusion(rules=[942100, 949110]), ["edge_waf_exclusions[0].rules"]),
        (exclusion(reason=" "), ["edge_waf_exclusions[0].reason"]),
        (exclusion(rules=[], path="/"), ["edge_waf_exclusions[0]"]),
        ({"edge_limits": [{"application": "shop", "burst": 5}]}, ["edge_limits[0]"]),
        ({"edge_limits": [{"application": "shop", "rate": 1}, {"application": "shop", "path": "/", "rate": 2}]}, ["edge_limits[1]"]),
        ({"edge_limits": "text", "edge_waf_exclusions": [7], "edge_waf_applications": [], "edge_waf_rule_set": 7}, []),
        ({"edge_ipv6": True, "edge_vip6": "2001:db8::1", "edge_error_pages": {503: "<p>", "default": "<p>"}}, []),
        ({"edge_ipv6": True, "edge_trusted_proxies": ["cloudflare"]}, []),
        ({**BALANCED, "edge_ipv6": True}, ["edge_ipv6"]),
        ({"edge_vip6": "2001:db8::1"}, ["edge_vip6"]),
        ({"edge_ipv6": True, "edge_vip6": "192.0.2.1"}, ["edge_vip6"]),
        ({"edge_error_pages": {500: "<p>", 503: "error.html"}}, ["A key of edge_error_pages", "edge_error_pages.503"]),
        ({"edge_proxy_protocol": True}, ["edge_proxy_protocol"]),
        ({**BALANCED, "edge_proxy_protocol": True, "edge_trusted_proxies": ["203.0.113.0/24"]}, ["edge_trusted_proxies"]),
        ({"edge_load_balancer_networks": ["0.0.0.0/0"]}, ["edge_load_balancer_networks"]),
        ({"edge_waf_rule_set": {"src": "/crs.tar.gz"}}, ["edge_waf_rule_set"]),
        ({"edge_waf_rule_set": {"src": "/no/such/file", "sha256": "0" * 64}}, ["edge_waf_rule_set.src"]),
    ],
)
def test_validation_names_the_variable(values, variables):
    findings = Findings()
    check_edge_settings(findings, "edge", Tier(1), ["e1"], {"e1": {"platform_apps": APPS, **values}})
    assert [finding.variable for finding in findings.sorted()] == variables


def test_a_path_outside_of_the_routes_is_refused():
    catalog, _problems = catalog_with(APPS)
    assert protection(catalog, {**SETTINGS, **exclusion(path="/shop/a")})["waf"]
    assert protection(catalog, {**SETTINGS, **exclusion(application="api", path="/api")})["waf"]
    with pytest.raises(ValueError, match="'/shopping'. Accepted is a path in a route of shop: /shop"):
        protection(catalog, {**SETTINGS, **exclusion(path="/shopping")})


@pytest.mark.parametrize("limit", [9, 1048576, 9437184, 999999])
def test_numbers_are_compared_by_a_pattern(limit):
    for number in (0, limit // 10, limit - 1, limit, limit + 1, limit + 1000, limit * 10):
        assert {bool(re.search(greater_than(limit), text)) for text in (str(number), f"00{number}")} == {number > limit}


@pytest.mark.parametrize(("profile", "engine", "bans"), [("basic", "Off", False), ("hardened", "DetectionOnly", False), ("strict", "On", True)])
def test_a_profile_sets_the_defaults(profile, engine, bans):
    found, curves = evaluate("edge", "{{ [__edge_protection, edge_tls_curves] }}", groups=inventory()[0], platform_security_profile=profile)
    assert (found["engine"], found["bans"], found["on"], bool(curves)) == (engine, bans, profile != "basic", profile != "basic")


def archive(path, names):
    with tarfile.open(path, "w:gz") as made:
        for name in names:
            member = tarfile.TarInfo(name)
            member.size = 1
            made.addfile(member, io.BytesIO(b"#"))
    return str(path), hashlib.sha256(path.read_bytes()).hexdigest()


def test_only_rules_are_taken_from_an_archive_with_the_right_checksum(tmp_path):
    names = ["crs/crs-setup.conf.example", "crs/rules/REQUEST-901.conf", "crs/rules/words.data", "crs/rules/../../x.conf", "crs/util/run.sh"]
    path, digest = archive(tmp_path / "crs.tar.gz", names)
    assert list(read_rule_set(path, digest.upper())) == [name.removeprefix("crs/") for name in names[:3]]
    with pytest.raises(ValueError, match=f"has the SHA-256 {digest}"):
        read_rule_set(path, "0" * 64)
    with pytest.raises(ValueError, match="has no directory with"):
        read_rule_set(*archive(tmp_path / "other.tar.gz", names[1:]))
    (tmp_path / "cut").write_bytes((tmp_path / "crs.tar.gz").read_bytes()[:80])
    with pytest.raises(ValueError, match="not a complete tar archive"):
        read_rule_set(str(tmp_path / "cut"), hashlib.sha256((tmp_path / "cut").read_bytes()).hexdigest())


def firewall(host, **changes):
    """The edge hosts of this inventory run nothing else."""
    return evaluate("host", "{{ __host_firewall }}", thirteen_hosts(), **{**thirteen_hosts()[1][host], **changes})


@pytest.mark.parametrize("proxy", [False, True])
def test_behind_a_load_balancer_the_firewall_opens_what_is_published(proxy):
    given = {**BALANCED, "edge_proxy_protocol": proxy}
    found, compose = firewall("edge1", **given), yaml.safe_load(render("edge", "compose.yml", groups=inventory()[0], **given))
    assert (found["vrrp"], sorted(compose["services"])) == ([], ["haproxy", "health", "nginx"])
    published = {int(port.split(":")[1]) for service in compose["services"].values() for port in service.get("ports", ()) if "127.0.0.1" not in port}
    assert {port for rule in found["rules"] for port in rule["ports"]} == published | {8480, 9110, 9111}
    assert [rule["ports"] for rule in found["rules"] if rule["any"]] == ([] if proxy else [[80, 443]])
    balanced = {port for rule in found["rules"] if "198.51.100.0/28" in rule["sources"] for port in rule["ports"]}
    assert balanced == {8480, 9400, *([8443, 8880] if proxy else [])}
    assert all(rule["sources"] == ["198.51.100.0/28"] for rule in found["rules"] if 8443 in rule["ports"])
    assert firewall("app1", **given) == firewall("app1")


def test_s3_has_the_internal_address():
    given = {"groups": inventory()[0], "platform_s3_address": "198.51.100.5"}
    assert evaluate("tls", "{{ __tls_described.minio.addresses }}", **given) == ["192.0.2.14", "198.51.100.5"]
