# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `files` with `src`: a file of the controller arrives as it is."""

import pytest
from ansible.module_utils.common.text.converters import to_bytes
from applications import BASE, DOMAIN

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, image, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.readers import MAX_FILE_BYTES

CONTENTS = {
    "binary": bytes(range(256)) * 3,
    "Latin-1 with CRLF": "São Paulo;1\r\n".encode("latin-1"),
    "no reference and no template": b"${platform.domain} {{ 1 + 1 }}",
    "empty": b"",
}


def parsed(file, **more):
    return spec.parse("web", {**BASE, "files": {"/data/table": {"src": str(file), **more}}})


def released(app):
    member = compose.Member(app, image.ImageConfig("web@sha256:0", [], ["serve"]), "a1", "", DOMAIN, {}, {}, "")
    (found,) = ((path, text) for path, text in compose.files_of(member).items() if "/table-" in path)
    return found


@pytest.mark.parametrize("content", CONTENTS.values(), ids=CONTENTS)
def test_the_content_arrives_byte_for_byte(tmp_path, content):
    (tmp_path / "table").write_bytes(content)
    app, problems = parsed(tmp_path / "table")
    assert (problems, to_bytes(released(app)[1])) == ([], content)


def test_it_can_be_executable(tmp_path):
    (tmp_path / "table").write_text("#!/bin/sh\n")
    assert released(parsed(tmp_path / "table", executable=True)[0])[0].endswith(".sh")


@pytest.mark.parametrize(("size", "said"), [(None, "No such file"), (MAX_FILE_BYTES + 1, "too large")])
def test_a_file_that_cannot_be_used_is_named(tmp_path, size, said):
    if size:
        (tmp_path / "table").write_bytes(bytes(size))
    (problem,) = parsed(tmp_path / "table")[1]
    assert all(words in str(problem) for words in ("platform_apps.web.files", str(tmp_path / "table"), said, "8 MiB"))


def test_the_largest_file_is_accepted(tmp_path):
    (tmp_path / "table").write_bytes(bytes(MAX_FILE_BYTES))
    assert parsed(tmp_path / "table")[1] == []
