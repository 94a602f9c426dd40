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
        ("/a/{{ 1 }}/b", "/a"),
        ("/a/../b", "/a"),
        ("/a/b\n- c", "/a"),
        ("/a/%2e", "/a"),
        ("/a/123e4567-e89b-12d3-a456-426614174000", "/a"),
        ("/", "/"),
        (None, "/"),
    ],
)
def test_only_text_that_an_exclusion_accepts_is_kept(path, kept):
    (exclusion,) = proposed(logged({11: "ARGS:{{ 1 }}"}, path=path))
    assert (exclusion["path"], exclusion["rules"], "targets" in exclusion) == (kept, [11], False)
