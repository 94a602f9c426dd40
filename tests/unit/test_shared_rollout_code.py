# SPDX-License-Identifier: GPL-3.0-or-later
"""Shared rollout code knows no tier by name, and Jinja holds no state."""

from __future__ import annotations

import ast
import re

import pytest
import yaml
from plays import REPOSITORY

from ansible_collections.novacorrente.platform.plugins.plugin_utils._catalog.sources import own_sources

# "edge" is also a kind of tier, which shared code may ask for.
KIND = re.compile(r"""(kind['"]\] ==|'kind', 'eq',) ['"]edge['"]""")
NAMES = "|".join(source.name for source in own_sources() if source.descriptor.get("kind") != "service")
# A value that is a name or the tier's role, or a name in an expression: quoted, or as the beginning of a fact.
NAMED = re.compile(rf"""^(novacorrente\.platform\.)?({NAMES})$|['"]({NAMES})['"]|\b({NAMES})_(release|gate)\b|groups\.({NAMES})\b""")
# Playbooks whose subject is one tier, or the data of certain tiers.
SPECIAL = re.compile(r"(contract|minio_.*|mongodb_.*|neo4j_.*|postgresql_.*|run_pipeline|restore.*|backup|disaster_recovery|waf_exclusions|lab)\.yml")
YAML = sorted([*(REPOSITORY / "playbooks").rglob("*.yml"), *(REPOSITORY / "roles/rollout").rglob("*.yml")])
PLUGINS = ("plugin_utils/_rollout/*", "lookup/_rollout", "filter/roll*", "filter/_status_report", "filter/_observers", "action/release", "callback/progress")


def texts(value):
    if isinstance(value, dict):
        value = [*value, *value.values()]
    return [text for each in value for text in texts(each)] if isinstance(value, list) else [str(value)]


@pytest.mark.parametrize("path", YAML, ids=lambda path: str(path.relative_to(REPOSITORY)))
def test_yaml(path):
    text = path.read_text(encoding="utf-8")
    assert "set _ =" not in text
    if not SPECIAL.fullmatch(path.name):
        assert [each for each in texts(yaml.safe_load(KIND.sub("", text))) if NAMED.search(each)] == []


@pytest.mark.parametrize("pattern", PLUGINS)
def test_python(pattern):
    paths = list((REPOSITORY / "plugins").glob(f"{pattern}.py"))
    nodes = [node for path in paths for node in ast.walk(ast.parse(KIND.sub('kind"]', path.read_text(encoding="utf-8"))))]
    assert paths and [node.value for node in nodes if isinstance(node, ast.Constant) and re.fullmatch(rf"({NAMES})(_release|_gate)?", str(node.value))] == []
