# SPDX-License-Identifier: GPL-3.0-or-later
"""A Neo4j with APOC Core becomes the platform's with neo4j_apoc. One with anything more stays a service of its own."""

import pytest
from plays import write_files

from corrente.compose import accounting, apoc, reader, stores, translation
from corrente.compose.model import Choices, Target

APOC = {"NEO4J_PLUGINS": '["apoc"]'}
UNRESTRICTED = "NEO4J_dbms_security_procedures_unrestricted"
CLIENT = {"NEO4J_URI": "bolt://graph:7687", "NEO4J_USERNAME": "neo4j", "NEO4J_PASSWORD": "wide-river-41"}


def translated(folder, variables):
    graph = {"image": "neo4j:5.26", "environment": variables}
    write_files(folder, {"compose.yaml": {"services": {"site": {"image": "x", "environment": CLIENT}, "graph": graph}}})
    given = reader.read(folder / "compose.yaml", None, {})
    return given, translation.translate(given, Target(folder, "app", stores.KINDS, ["app"]), Choices())


@pytest.mark.parametrize(
    "variables",
    [
        APOC,
        {"NEO4JLABS_PLUGINS": '[ "apoc-core" ]'},
        {**APOC, UNRESTRICTED: "apoc.meta.*,apoc.cypher.*", "NEO4J_dbms_security_procedures_allowlist": "apoc.*"},
    ],
    ids=str,
)
def test_the_setting_replaces_its_variables(tmp_path, variables):
    given, stack = translated(tmp_path, variables)
    assert apoc.is_needed(stack) and [each.app for each in stack.apps] == ["site"]
    replaced = [item.name for item in accounting.account(given, stack) if item.by == "neo4j_apoc"]
    assert sorted(replaced) == sorted(f"${name}" for name in variables)


@pytest.mark.parametrize(
    "variables",
    [
        {"NEO4J_PLUGINS": '["apoc", "graph-data-science"]'},
        {"NEO4J_PLUGINS": '["apoc-extended"]'},
        {**APOC, "NEO4J_apoc_import_file_enabled": "true"},
        {**APOC, UNRESTRICTED: "apoc.*,gds.*"},
        {**APOC, "NEO4J_dbms_security_procedures_allowlist": "apoc.coll.*"},
    ],
    ids=str,
)
def test_a_server_that_needs_more_stays(tmp_path, variables):
    stack = translated(tmp_path, variables)[1]
    assert not apoc.is_needed(stack) and stack.apps[1].entry["stateful"] and stack.apps[1].entry["env"] == variables


def test_a_plain_server_gets_no_setting(tmp_path):
    assert not apoc.is_needed(translated(tmp_path, {})[1])
