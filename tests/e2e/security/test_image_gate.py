# SPDX-License-Identifier: GPL-3.0-or-later
"""Invented images in the lab's registry, which site.yml refuses. The controller needs Syft, OSV-Scanner and cosign."""

from __future__ import annotations

import advisories
import pytest
from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec

from harness import app_images, rollouts

pytestmark = pytest.mark.long

KEY = ec.generate_private_key(ec.SECP256R1()).public_key().public_bytes(serialization.Encoding.PEM, serialization.PublicFormat.SubjectPublicKeyInfo).decode()
EXPIRED = [{"id": "TEST-1", "reason": "Not reachable.", "expires": "2020-01-01"}]
CASES = {
    "vulnerable": ("1.0-1", {}, "TEST-1 / CVE-2099-0001 in example"),
    "expired": ("1.0-1", {"image_scan_waivers": EXPIRED}, "its waiver expired on 2020-01-01"),
    "unsigned": ("2.0-1", {"image_scan_signatures": [{"images": "*/e2e/*", "key": KEY}]}, "it has no valid signature"),
}


@pytest.mark.parametrize("case", CASES)
def test_the_image_is_refused_before_any_change(case, tmp_path, monkeypatch):
    version, variables, reason = CASES[case]
    advisories.write_image(tmp_path / "layout", advisories.packages(version))
    monkeypatch.setattr(app_images, "layout", lambda _image: tmp_path / "layout")
    app_images.push(f"{case}:1")
    before, scanned = rollouts.running(), {"image": app_images.reference(f"{case}:1"), "hosts": "api"}
    run = rollouts.converge(
        f"image-{case}",
        platform_apps={"scanned": scanned},
        image_scan_gate=True,
        image_scan_database=str(advisories.write_database(tmp_path / "database")),
        image_scan_update_database=False,
        image_scan_reports=str(tmp_path / "reports"),
        **variables,
    )
    assert (run.code != 0, reason in run.text) == (True, True), run.text[-4000:]
    assert (run.changed(), rollouts.running(), rollouts.lock_holder()) == ({}, before, "")
    assert len(list((tmp_path / "reports").glob("*.cdx.json"))) == 1, "the images that run are not new"


def test_a_rollback_does_not_ask_the_scanner(tmp_path):
    before = rollouts.releases()
    assert rollouts.converge("image-forward", "scheduler", **rollouts.new_preset_release(1, "scheduler")).code == 0
    run = rollouts.back("image-back", "scheduler", image_scan_gate=True, image_scan_database=str(tmp_path), image_scan_update_database=False)
    assert (run.code, rollouts.releases()) == (0, before), run.text[-4000:]
