# SPDX-License-Identifier: GPL-3.0-or-later
"""Proposed exclusions, from a log that visitors can write into."""

from __future__ import annotations

import json

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.exclusions import as_yaml, proposals
from ansible_collections.novacorrente.platform.plugins.plugin_utils._edge.protection import problems

SQL = {942100: "ARGS:text", 949110: ""}


def logged(matches, request="r1", **fields):
    lines = [{"waf": "match", "request_id": request, "rule": rule, "target": target} for rule, target in matches.items()]
    lines.append({"request_id": request, "client": "192.0.2.1", "status": 302, "application": "shop", "path": "/edit", **fields})
    return [json.dumps(line) for line in lines]


def proposed(lines):
    settings = yaml.safe_load(as_yaml(proposals(lines)))
    assert list(problems(settings, ["shop"])) == []
    return settings["edge_waf_exclusions"]


def test_requests_for_one_form_become_one_exclusion():
    lines = logged(SQL, path="/pages/3/edit") + logged({941100: "ARGS:text", 949110: ""}, "r2", path="/pages/4/edit", client="192.0.2.2")
    reason = "Proposed from the log. Requests: 2. Client addresses: 2."
    assert proposed(lines) == [{"application": "shop", "path": "/pages", "rules": [941100, 942100], "targets": ["ARGS:text"], "reason": reason}]


@pytest.mark.parametrize(
    "lines",
    [
        logged({920300: ""}),
        logged({110: "ARGS:q"}),
        logged(SQL, status=404),
        logged(SQL, application=""),
        logged(SQL, application="{{ 1 }}"),
        logged(SQL)[:-1],
        ["", "nginx: started", "[1]", '{"request_id": []}', '{"request_id": "a", "status": []}', '{"waf": "match"'],
    ],
    ids=["below the threshold", "clear attack", "refused by the application", "no route", "no name", "no request", "other lines"],
)
def test_nothing_is_proposed(lines):
    assert proposed(lines) == []


@pytest.mark.parametrize(
    ("path", "kept"),
    [
        ("/promo%C3%A7%C3%B5es/busca", "/promoções/busca"),
        ("/promoções/busca", "/promoções/busca"),
        ("/promo%E7%F5es", "/promo%E7%F5es"),
        ("/%E6%A4%9C%E7%B4%A2", "/検索"),
        ("/@maria/c++/Special:Search/[a]/(b)/d'%C3%A1gua", "/@maria/c++/Special:Search/[a]/(b)/d'água"),
        ("/meus%20arquivos/50%25/%2541", "/meus arquivos/50%25/%2541"),
        ("/a/%E2%80%AEb/%3F%23", "/a/%E2%80%AEb/%3F%23"),
        ("/a/{{ 1 }}/b", "/a/%7B%7B 1 %7D%7D/b"),
        ("//a/../b//c/", "/b/c"),
        ("/a/b\n- c", "/a/b%0A- c"),
        ("/a/%2e", "/a"),
        ("/a/123e4567-e89b-12d3-a456-426614174000", "/a"),
        ("/2026/05/post", "/2026"),
        ("/a" * 20, "/a" * 20),
        ("/", "/"),
        (None, "/"),
    ],
)
def test_a_path_is_kept_as_text_that_an_exclusion_accepts(path, kept):
    (exclusion,) = proposed(logged(SQL, path=path))
    assert exclusion["path"] == kept


@pytest.mark.parametrize(
    ("target", "kept"),
    [
        (r"ARGS:descri\xc3\xa7\xc3\xa3o", ["ARGS:descrição"]),
        (r"ARGS:descri\xe7\xe3o", [r"ARGS:descri\xe7\xe3o"]),
        ("ARGS:json.@type", ["ARGS:json.@type"]),
        ("ARGS:form:nome completo (%)", ["ARGS:form:nome completo (%)"]),
        ("ARGS:{{ 1 }}", [r"ARGS:\x7b\x7b 1 \x7d\x7d"]),
        ("TX:score", None),
    ],
)
def test_a_field_is_kept_as_text_that_an_exclusion_accepts(target, kept):
    (exclusion,) = proposed(logged({11: target}))
    assert exclusion.get("targets") == kept


def test_a_wider_proposal_has_a_warning():
    assert "# This covers every path below /pages" in as_yaml(proposals(logged(SQL, path="/pages/3/edit")))


@pytest.mark.parametrize("order", ["MMAH", "HMMA", "AMMH", "MMHA", "AHMM"])
def test_a_harmless_request_does_not_get_the_matches_of_another_with_its_id(order):
    *matches, attack = logged(SQL, path="/a%C3%A7")
    lines = {"A": [attack], "H": logged({}, path="/harmless")}
    lines["M"] = [json.dumps({**json.loads(match), "uri": r"/a\xc3\xa7"}) for match in matches]
    assert [each["path"] for each in proposed([lines[letter].pop() for letter in order])] == ["/aç"]


def test_each_match_belongs_to_one_request_so_that_work_grows_with_the_log():
    lines = [line for number in range(100) for line in logged({11: f"ARGS:a{number}"})]
    assert [each.requests for each in proposals(lines)] == [1] * 100
