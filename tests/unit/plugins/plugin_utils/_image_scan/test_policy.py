# SPDX-License-Identifier: GPL-3.0-or-later
"""Which vulnerabilities refuse an image, and where the gate is."""

from __future__ import annotations

import datetime
import os
from unittest import mock

import advisories
import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import image_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._driver.sequences import phases_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.databases import database_age
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.policy import Policy, evaluate, waivers_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._image_scan.scanner import sources_of

TODAY = datetime.date(2027, 3, 31)
DIGEST = "sha256:" + "a" * 64


def report(score="9.8", fixed="2.0", ecosystem="Debian:13", **more):
    found = {**advisories.advisory("TEST-1", ecosystem, "example", advisories.CRITICAL, fixed), **more}
    package = {"name": "example", "version": "1.0", "ecosystem": "Debian:13"}
    entry = {"package": package, "vulnerabilities": [found], "groups": [{"ids": ["TEST-1"], "aliases": ["CVE-1", "TEST-1"], "max_severity": score}]}
    return {"results": [{"packages": [entry, entry]}]}


def waiver(**keys):
    return {"waivers": waivers_of([{"id": "CVE-1", "reason": "A reason.", "expires": TODAY, **keys}])}


@pytest.mark.parametrize(
    ("scanned", "policy", "outcome"),
    [
        (report(), {}, "problems"),
        (report("7.0"), {}, "problems"),
        (report("6.9"), {}, "tolerated"),
        (report("6.9"), {"severity": "medium"}, "problems"),
        (report(""), {}, "problems"),
        (report(""), {"unrated": False}, "tolerated"),
        (report(fixed=""), {}, "tolerated"),
        (report(fixed=""), {"unfixed": True}, "problems"),
        (report(ecosystem="Debian:14"), {}, "tolerated"),
        (report(ecosystem="Debian:13:LTS"), {}, "problems"),
        (report(), waiver(), "waived"),
        (report(), waiver(expires="2027-03-30"), "problems"),
        (report(), waiver(images="example.org/team/*"), "waived"),
        (report(), waiver(images="example.org/other"), "problems"),
        (report(upstream=["CVE-2"]), waiver(id="CVE-2"), "waived"),
        (report(upstream=["CVE-2", "CVE-3"]), waiver(id="CVE-2"), "problems"),
        ({}, {}, "problems"),
        ({}, waiver(id="NO-PACKAGES"), "waived"),
    ],
)
def test_a_vulnerability_is_listed_once(scanned, policy, outcome):
    given = Policy(**{"severity": "high", "unfixed": False, "unrated": True, "waivers": [], **policy})
    found = evaluate("example.org/team/shop", scanned, {"Debian": 7.0}, 7, given, TODAY)
    assert {name: len(lines) for name, lines in found.items() if lines} == {outcome: 1}


@pytest.mark.parametrize("keys", [{"expires": "never"}, {"expires": None}, {"reason": " "}, {"id": ""}])
def test_a_waiver_needs_a_date_a_reason_and_a_name(keys):
    with pytest.raises(ValueError, match=rf"image_scan_waivers\[0\].{next(iter(keys))} is"):
        waiver(**keys)


def test_a_database_that_is_cut_short_or_empty_is_missing(tmp_path):
    advisories.write_database(tmp_path, {**advisories.ADVISORIES, "npm": []})
    os.truncate(tmp_path / "osv-scanner/PyPI/all.zip", 100)
    assert [database_age(tmp_path, name) is None for name in ("Debian", "PyPI", "npm", "Go")] == [False, True, True, True]


def test_a_source_in_a_registry_is_asked_for_the_digest():
    listed = [{"name": "redis", "digest": DIGEST, "source": "docker://docker.io/library/redis:8"}]
    found = sources_of(image_of(f"example.org:5000/redis:8@{DIGEST}"), listed)
    assert found == [f"docker://docker.io/library/redis@{DIGEST}", f"docker://example.org:5000/redis@{DIGEST}"]


def test_the_gate_is_in_rollouts_and_not_in_rollbacks():
    def has_gate(sequence):
        phases = phases_of(sequence, mock.MagicMock(), mock.MagicMock())
        return "check_images" in [getattr(phase, "__name__", "") for phase in phases]

    rollouts = ["deployment", "one tier", "rolling update"]
    assert list(filter(has_gate, [*rollouts, "rollback", "plan", "maintenance", "renewal"])) == rollouts
