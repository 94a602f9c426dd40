# SPDX-License-Identifier: GPL-3.0-or-later
"""References to images, and where an image must be."""

from __future__ import annotations

import typing as t

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.images import REFERENCE_FORM, parse_image, registry_logins, source_for
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.findings import Finding, Findings
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.images import (
    Presence,
    check_presence,
    waits_for_images,
)
from ansible_collections.novacorrente.platform.tests.unit.plugins.plugin_utils._validation.platforms import DIGEST, judge, only, platform


@pytest.mark.parametrize(
    ("reference", "code"),
    [
        (f"192.0.2.20:5000/redis@{DIGEST}", None),
        (f"registry.example.org/team/redis@{DIGEST}", None),
        (f"[2001:db8::1]:5000/redis:7@{DIGEST}", None),
        (f"localhost/redis@{DIGEST}", None),
        ("192.0.2.20:5000/redis:7", "IMAGE_UNPINNED"),
        ("192.0.2.20:5000/redis", "IMAGE_UNPINNED"),
        (f"redis@{DIGEST}", "IMAGE_FORMAT"),
        (f"library/redis@{DIGEST}", "IMAGE_FORMAT"),
        (f"192.0.2.20:5000/redis@sha256:{'ab' * 31}", "IMAGE_FORMAT"),
        (f"192.0.2.20:5000/Redis@{DIGEST}", "IMAGE_FORMAT"),
        (7, "IMAGE_FORMAT"),
    ],
)
def test_image_references(reference: t.Any, code: str | None) -> None:
    hosts, groups = platform()
    for values in hosts.values():
        values["platform_images"]["redis"] = reference
    findings = judge(hosts, groups)
    assert findings.codes() == ([code] if code else [])
    if code:
        assert only(findings, code).accepted == REFERENCE_FORM


def test_unpinned_images_can_be_allowed() -> None:
    hosts, groups = platform(all={"platform_allow_unpinned_images": True})
    for values in hosts.values():
        values["platform_images"]["redis"] = "192.0.2.20:5000/redis:7"
    assert judge(hosts, groups).codes() == []


def test_an_image_that_a_tier_needs_is_missing() -> None:
    hosts, groups = platform()
    for values in hosts.values():
        values["platform_images"].pop("haproxy")
    proxies, edge = judge(hosts, groups).sorted()
    assert (proxies.code, proxies.hosts) == ("IMAGE_MISSING", ["app1", "app2"])
    assert (edge.code, edge.hosts) == ("IMAGE_MISSING", ["edge1", "edge2"]) and "edge runs" in edge.message


NO, YES, UNKNOWN, UNTOLD = Presence(False, "not here"), Presence(True), Presence(None), Presence(None, "refuses the user")


@pytest.mark.parametrize(
    ("source", "registry", "found"),
    [
        *((YES, UNKNOWN, True), (UNKNOWN, YES, True), (UNKNOWN, UNKNOWN, True), (NO, YES, True), (UNKNOWN, UNTOLD, True), (NO, UNTOLD, True)),
        *((NO, UNKNOWN, False), (UNKNOWN, NO, False), (NO, NO, False)),
    ],
)
def test_an_image_must_be_somewhere(source: Presence, registry: Presence, found: bool) -> None:
    findings = Findings()
    reference = f"192.0.2.20:5000/redis@{DIGEST}"
    image = parse_image(reference)
    assert image is not None
    check_presence(findings, image, reference, "platform_images.redis", ["data1"], source, registry)
    assert findings.codes() == ([] if found else ["IMAGE_NOT_FOUND"])


def test_what_another_registry_does_not_tell_is_said_and_not_refused() -> None:
    findings = Findings()
    reference = f"registry.example.org/redis@{DIGEST}"
    image = parse_image(reference)
    assert image is not None
    check_presence(findings, image, reference, "platform_images.redis", ["data1"], UNKNOWN, Presence(None, "refuses the user", odd=True))
    assert only(findings, "IMAGE_UNSEEN").level == "warning"


def test_logins_are_those_of_the_hosts() -> None:
    own = {"platform_registry": "192.0.2.20:5000", "platform_registry_username": "platform", "platform_registry_password": "own"}
    others = {"docker.io": {"username": "team", "password": "hub"}, "registry.example.org": {"username": "team"}, "x": "y"}
    logins = registry_logins({"data1": {**own, "docker_registry_logins": others}, "data2": {"docker_registry_logins": "x"}, "data3": {}})
    assert logins == {"192.0.2.20:5000": ("platform", "own"), "docker.io": ("team", "hub")}


def test_sources_are_matched_by_name_and_digest() -> None:
    image = parse_image(f"192.0.2.20:5000/redis@{DIGEST}")
    assert image is not None
    assert source_for(image, [{"name": "redis", "digest": DIGEST[7:]}]) is not None
    assert source_for(image, [{"name": "redis", "digest": "sha256:" + "cd" * 32}, {"name": "minio", "digest": DIGEST}, "x"]) is None


@pytest.mark.parametrize(
    ("code", "variable", "waits"),
    [
        ("VARIABLE_TEMPLATE", "platform_apps.api.image", True),
        ("VARIABLE_TEMPLATE", "platform_domain", False),
        ("VARIABLE_TYPE", "platform_apps.api.port", False),
        ("GROUP_MISSING", None, False),
    ],
)
def test_an_entry_may_be_unresolved_until_the_images_are_built(code, variable, waits):
    assert waits_for_images(Finding(code, "error", "It is wrong.", variable=variable)) == waits
