# SPDX-License-Identifier: GPL-3.0-or-later
"""References as Docker reads them, and one digest for a whole run. The end-to-end tests ask a real registry."""

from __future__ import annotations

import pytest

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import image


@pytest.mark.parametrize(
    ("reference", "parts"),
    [
        ("nginx", ("docker.io", "library/nginx", "latest")),
        ("nginx:1.27", ("docker.io", "library/nginx", "1.27")),
        ("team/web:2", ("docker.io", "team/web", "2")),
        ("registry.example.org:5000/team/web:2", ("registry.example.org:5000", "team/web", "2")),
    ],
)
def test_references_are_read_as_docker_reads_them(reference, parts):
    found = image.image_of(reference)
    assert (found.registry, found.name, found.version) == parts


@pytest.mark.parametrize("reference", ["https://example.org/web", "Team/Web", "web:", "--help"])
def test_other_text_is_refused(reference):
    with pytest.raises(image.ImageError, match="not a reference"):
        image.image_of(reference)


def test_a_tag_that_moves_keeps_its_first_digest(tmp_path, monkeypatch):
    answers = iter([image.ImageError("no answer"), image.ImageConfig("first", [], ["serve"]), image.ImageConfig("second")])

    def inspect(*_arguments):
        if isinstance(answer := next(answers), Exception):
            raise answer
        return answer

    monkeypatch.setattr(image, "inspect", inspect)
    with pytest.raises(image.ImageError):
        image.resolve("web:1", image.Access(), str(tmp_path))
    assert [image.resolve(name, image.Access(), str(tmp_path)).reference for name in ("web:1", "docker.io/library/web:1", "web:2")] == [
        "first",
        "first",
        "second",
    ]
