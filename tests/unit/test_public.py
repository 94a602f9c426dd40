# SPDX-License-Identifier: GPL-3.0-or-later
"""docs/reference/public.md lists exactly the plugins that users are shown."""

import re

import pytest
from ansible.plugins import loader
from ansible.plugins.list import list_plugins
from plays import REPOSITORY

PAGE = (REPOSITORY / "docs/reference/public.md").read_text(encoding="utf-8")
COLLECTION = "novacorrente.platform"


@pytest.mark.parametrize("kind", ["module", "filter", "lookup", "callback"])
def test_the_page_has_the_plugins_that_ansible_lists(kind):
    section = PAGE.partition(f"## {kind.title()}s")[2].partition("\n## ")[0]
    names = {name.rpartition(".")[2] for name in list_plugins(kind, [COLLECTION])}
    assert set(re.findall(r"`(\w+)`", section)) == {name for name in names if not name.startswith("_")}


def test_each_plugin_that_a_role_or_playbook_names_exists():
    patterns = "playbooks/**/*.yml", "roles/**/*.yml", "roles/**/*.j2"
    files = [file for pattern in patterns for file in REPOSITORY.glob(pattern)]
    text = "\n".join(file.read_text(encoding="utf-8") for file in files)
    name = rf"({re.escape(COLLECTION)}\.\w+)"
    uses = {
        rf"(?:\| *|map\('){name}": [loader.filter_loader.get],
        rf"(?:lookup|query)\(\s*'{name}": [loader.lookup_loader.has_plugin],
        rf"(?m)^ *{name}:": [loader.module_loader.has_plugin, loader.action_loader.has_plugin],
    }
    for pattern, finders in uses.items():
        named = set(re.findall(pattern, text))
        assert named and [each for each in named if not any(find(each) for find in finders)] == []
