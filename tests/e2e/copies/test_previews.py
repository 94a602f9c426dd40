# SPDX-License-Identifier: GPL-3.0-or-later
"""Previews through the edge, from a client that it does not exempt."""

import json
import re

import pytest

from harness import support
from harness.copied_site import python, sql

pytestmark = [pytest.mark.long, pytest.mark.usefixtures("production")]


def up(site, name, **options):
    return site.play("preview", preview_action="up", preview_name=name, **options)


def test_two_previews_have_their_own_masked_data_until_they_expire(site):
    site.describe()
    for name in ("one", "two"):
        status, shown = up(site, name, preview_hours=0.05)
        assert status == 0 and f"https://{name}.preview.lab.test/" in shown, shown
    pages = [site.ask("/share/seven", preview=name)[1] for name in ("one", "two")]
    assert all("Entry 7" in page and "Private Name" not in page for page in pages), pages
    assert len({re.search(r"Masked [\w-]+", page)[0] for page in pages}) == 2
    assert "Private Name" in site.ask("/share/seven")[1]
    assert site.ask("/share/seven", preview="one", login=("team", "wrong"))[0] == 401
    status, shown = up(site, "three")
    assert status and "platform_preview_limit is 2. Remove one of one, two first." in shown
    support.wait_for("the previews are removed", lambda: not site.left(), 330, 3)
    assert [site.ask("/", preview=name)[0] for name in ("one", "two")] == [404, 404]


def test_a_failed_masking_command_leaves_the_preview_closed(site):
    site.describe(feeds={"copies": {"mask": sql("UPDATE entries SET writer = 'Masked'")}})
    status, shown = up(site, "failed")
    assert status and "copies.mask ended with status 1" in shown, shown
    assert site.ask("/share/seven", preview="failed")[0] == 404 and not site.left()


def test_a_preview_takes_writes_and_is_removed_on_request(site):
    site.describe(notes={"copies": {"mask": python("documents.delete_one({'_id': 'second'})")}})
    status, shown = up(site, "notes", preview_app="notes")
    assert status == 0, shown
    assert site.ask("/notes/mongodb/mine", "POST", preview="notes")[0] == 201
    assert json.loads(site.ask("/notes/mongodb", preview="notes")[1]) == ["first", "mine"]
    for _twice in range(2):
        status, shown = site.play("preview", preview_action="down", preview_name="notes")
        assert status == 0 and "There are no previews." in shown and not site.left()
