# SPDX-License-Identifier: GPL-3.0-or-later
"""A migration comes before everything that needs it."""

import pytest

pytestmark = pytest.mark.long


def test_a_failing_migration_leaves_the_site_and_its_worker_on_the_old_release(notes):
    before = notes.version()
    notes.commit(fails=True)
    with notes.unnoticed("a failing migration"):
        assert "division by zero" in notes.refused("deploy")
    assert (notes.version(), notes.version("worker")) == (before, before)


def test_another_application_is_deployed_without_repeating_that_migration(notes):
    before, other = notes.version(), notes.site.container_of("other")
    notes.edit(lambda apps: apps["other"]["env"].update(VERSION="2"))
    notes.corrente("deploy", "other")
    assert notes.site.container_of("other") != other and (notes.version(), notes.version("worker")) == (before, before)


def test_a_good_migration_comes_before_the_worker(notes):
    version = notes.commit()
    with notes.unnoticed("a migration"):
        shown = notes.corrente("deploy", "worker").stdout.decode()
    assert "web changes too, because it runs the migration" in shown
    assert (notes.version(), notes.version("worker")) == (version, version)
