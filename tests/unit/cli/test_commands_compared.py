# SPDX-License-Identifier: GPL-3.0-or-later
"""The commands that the manual offers to people who come from other tools."""

import re
import shlex

import corrente_commands
import pytest
from plays import REPOSITORY

PAGE = (REPOSITORY / "docs/guides/move-from-compose.md").read_text()
TABLE = PAGE.partition("## Commands")[2].partition("## Terms")[0]
LAST_CELLS = re.findall(r"(?m)\|([^|\n]*)\|$", TABLE)[2:]


@pytest.mark.parametrize("cell", LAST_CELLS)
def test_corrente_accepts_the_command(cell, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "web.dump").touch()
    lines = re.findall(r"`([^`]+)`", cell)
    assert lines
    for line in lines:
        corrente_commands.check(shlex.split(line))
