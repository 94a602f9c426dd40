# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/guides/upgrade-postgresql.md. The tests are its steps, in order."""

import re

import pytest
from postgresql_versions import NEW, OLD, add_next_version

from harness import app_images, pages

pytestmark = pytest.mark.long

GUIDE = "docs/guides/upgrade-postgresql.md"
DRY_RUN = pages.command(GUIDE, "postgresql_upgrade_to")


def major(notes):
    return int(notes.sql(b"COPY (SELECT current_setting('server_version_num')::int / 10000) TO STDOUT;"))


def test_an_image_with_both_versions_runs_the_old_one(notes):
    layout = app_images.layout_of(add_next_version(app_images.build("postgresql:1")))
    source = {"postgresql": f"oci:{layout}:image"}
    notes.project.edit("group_vars/all/main.yml", lambda settings: settings["registry_sources"].update(source))
    notes.corrente("deploy")
    assert "The dry run has passed" in notes.type(DRY_RUN) and major(notes) == OLD


def test_an_upgrade_under_writes_loses_none_and_a_restore_rolls_it_back(notes):
    notes.reads = notes.writes = 1
    with notes.unnoticed("a major upgrade"):
        shown = " ".join(notes.type(f"{DRY_RUN} -e postgresql_upgrade_confirm={notes.platform_name()}").split())
    assert major(notes) == NEW
    moment = re.findall(rf"PostgreSQL {OLD} reaches restore_to=(\S+Z)", shown)[-1]
    notes.type(pages.command(GUIDE, "restore postgresql", time=moment) + " --yes")
    assert major(notes) == OLD
