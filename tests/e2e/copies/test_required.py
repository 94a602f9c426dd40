# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that requires a test before each release."""

import time

import pytest

from harness.copied_site import python

pytestmark = pytest.mark.long


def test_a_release_that_fails_its_test_is_refused(site):
    site.describe(notes={"test_release": True, "before_deploy": python("documents.drop()")})
    with site.undisturbed():
        status, shown = site.play("rolling_update", tier="notes")
    assert status and "notes: its test has failed: a rollback is NOT safe" in shown, shown
    assert "test failed: before_deploy" in site.play("plan", tier="notes")[1]


def test_the_plan_and_the_rollback_show_the_result(site):
    keys = {"test_release": True, "before_deploy": python(f"print({time.time()})")}
    site.describe(notes=keys)
    assert "not tested yet" in site.play("plan", tier="notes")[1]
    result = site.test_release("notes", **keys)
    status, shown = site.play("rolling_update", tier="notes")
    assert status == 0 and f"test passed: {result['summary']}" in shown, shown
    status, shown = site.play("rollback", tier="notes")
    assert status == 0 and "is safe: the old release answers as before on the migrated data" in shown, shown
