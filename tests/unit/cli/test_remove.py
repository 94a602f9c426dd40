# SPDX-License-Identifier: GPL-3.0-or-later
"""What `corrente remove --delete-data` says of the backups."""

import pytest
from click.testing import CliRunner

from corrente.commands import remove
from corrente.project import Project


@pytest.mark.parametrize(
    ("setting", "stays"),
    [("", False), ("backup_directory: /srv/platform/backup/", False), ("backup_directory: /mnt/backups", True)],
)
def test_the_question_names_the_backups_that_stay(tmp_path, monkeypatch, setting, stays):
    hosts = tmp_path / "inventories/prod/hosts.yml"
    hosts.parent.mkdir(parents=True)
    hosts.write_text(f"backup: {{hosts: {{one: {{{setting}}}}}}}")
    asked = []
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("XDG_CACHE_HOME", str(tmp_path))
    monkeypatch.setattr("corrente.project.chosen", lambda *_given: Project(tmp_path, "prod"))
    monkeypatch.setattr(remove, "confirm", lambda text, _name: asked.append(text))
    monkeypatch.setattr(remove.playbooks, "play", lambda *_words, **_variables: None)
    said = CliRunner().invoke(remove.remove_command, ["--delete-data"], catch_exceptions=False).output
    assert ("the backups on these hosts are DELETED" in asked[0]) != stays
    assert ["one:/mnt/backups" in text for text in (asked[0], said)] == [stays, stays]
