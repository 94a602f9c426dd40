# SPDX-License-Identifier: GPL-3.0-or-later
"""`corrente add` gives a running platform a further data service."""

import json

import pytest

from harness import lab_images

pytestmark = pytest.mark.long


def prepare(notes):
    # The lab's containers cannot raise this limit, and have no Docker Hub.
    notes.site.write(lab={"mongodb_open_files": notes.project.settings["mongodb_open_files"]})
    sources = lab_images.sources("mongodb")
    notes.project.edit("group_vars/all/main.yml", lambda settings: settings["registry_sources"].update(sources))
    notes.corrente("add", "mongodb", "other")


def test_the_application_has_its_address_and_its_data_are_backed_up(notes, backed_up):
    variables = notes.site.run_in("other", "env")[1]
    assert "=mongodb://" in variables
    script = "db.notes.insertOne({word: 'kept'}); print(db.notes.findOne().word)"
    assert "kept" in notes.said("db", "shell", "other", "mongodb", "--", "--quiet", "--eval", script)
    assert json.loads(notes.corrente("backups", "--json").stdout)["mongodb"]["points"]
