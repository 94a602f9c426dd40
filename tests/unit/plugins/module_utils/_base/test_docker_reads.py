# SPDX-License-Identifier: GPL-3.0-or-later
"""Which commands are answered from the engine's API. tests/integration compares the answers with Docker's own."""

import json

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.docker_reads import output_of

ANSWERS = {"/containers/one/json": {"Name": "/one", "State": {"Pid": 7}}, "/images/r:5000/a@sha256:0/json": {"Id": "i"}}


def get(path):
    return json.dumps(ANSWERS[path]) if path in ANSWERS else ""


@pytest.mark.parametrize(
    ("words", "printed"),
    [
        (["inspect", "--type", "container", "--format", "{{.Name}} {{json .State}}", "one"], '/one {"Pid": 7}\n'),
        (["image", "inspect", "r:5000/a@sha256:0"], '[{"Id": "i"}]'),
        (["container", "inspect", "one", "missing"], None),
        (["container", "inspect", "--size", "one"], None),
        (["container", "inspect", "--format", "{{.Missing}}", "one"], None),
        (["container", "inspect", "--format", "{{len .Name}}", "one"], None),
        (["ps", "--all", "--quiet", "--no-trunc", "--filter", "label=silent"], None),
        (["ps", "--all"], None),
        (["stop", "one"], None),
    ],
)
def test_all_else_is_left_to_docker(words, printed):
    assert output_of(words, get) == printed
