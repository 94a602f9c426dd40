# SPDX-License-Identifier: GPL-3.0-or-later
"""References as Docker reads them, and one digest for a whole run. The end-to-end tests ask a real registry."""

from __future__ import annotations

import json
import pathlib
from unittest import mock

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
    with pytest.raises(image.ImageError, match="not a reference|an image.s name"):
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


def test_scanners_get_the_helpers_of_registries_without_a_login():
    access = image.Access(logins={"a.org": ("a", "b")}, helpers={"a.org": "ecr-login", "b.org": "ecr-login"})
    expected = {"auths": {"a.org": {"auth": "YTpi"}}, "credHelpers": {"b.org": "ecr-login"}}
    assert json.loads(access.auth_file()) == expected


def test_an_index_is_read_for_an_architecture_that_it_has():
    platforms = [("linux", "arm"), ("unknown", "unknown"), ("windows", "amd64"), ("linux", "arm64")]
    listed = [{"digest": name, "platform": {"os": system, "architecture": name}} for system, name in platforms]
    contents = {"index": {"manifests": listed}, "arm64": {"config": {"digest": "c"}}, "c": {"config": {"User": "web"}}}
    found = image.read_config(image.image_of("web:1"), "index", lambda _kind, digest: json.dumps(contents[digest]))
    assert (found.architectures, found.user) == (["arm64", "arm"], "web")


def test_a_missing_image_is_read_at_its_source(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    skopeo, config = tmp_path / "skopeo", json.dumps({"config": {"Cmd": ["serve"]}})
    skopeo.write_text(f"#!/bin/sh\ncase \"$*\" in *docker-archive:/built) echo '{config}';; *) exit 1;; esac\n")
    skopeo.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    monkeypatch.setattr(image, "inspect", mock.Mock(side_effect=image.ImageError))
    reference, access = f"own.example.org/web@sha256:{'a' * 64}", image.Access("own.example.org")
    with pytest.raises(image.ImageError):
        image.resolve(reference, access, str(tmp_path))
    found = image.resolve(reference, access, str(tmp_path), "docker-archive:/built")
    assert (found.reference, found.command) == (reference, ["serve"])
