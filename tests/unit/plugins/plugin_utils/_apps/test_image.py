# SPDX-License-Identifier: GPL-3.0-or-later
"""References as Docker reads them, and one digest for a whole run. The end-to-end tests ask a real registry."""

from __future__ import annotations

import json
import pathlib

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


def test_skopeo_gets_the_helpers_of_registries_without_a_login(tmp_path):
    skopeo = tmp_path / "skopeo"
    skopeo.write_text(f'#!/bin/sh\ncp "$5" {tmp_path}/seen\necho "{{}}"\n')
    skopeo.chmod(0o755)
    access = image.Access(logins={"a.example.org": ("a", "b")}, helpers={"a.example.org": "ecr-login", "b.example.org": "ecr-login"})
    image.inspect(image.image_of("b.example.org/web:1"), access, str(tmp_path), str(skopeo))
    assert json.loads((tmp_path / "seen").read_text()) == {"auths": {"a.example.org": {"auth": "YTpi"}}, "credHelpers": {"b.example.org": "ecr-login"}}


def test_an_index_is_read_for_an_architecture_that_it_has(tmp_path):
    platforms = [("linux", "arm"), ("unknown", "unknown"), ("windows", "amd64"), ("linux", "arm64")]
    index = json.dumps({"manifests": [{"platform": {"os": system, "architecture": name}} for system, name in platforms]})
    skopeo = tmp_path / "skopeo"
    skopeo.write_text(f"#!/bin/sh\ncase \"$*\" in *--raw*) echo '{index}';; *--override-arch=arm64*) echo '{{}}';; *) exit 1;; esac\n")
    skopeo.chmod(0o755)
    assert image.inspect(image.image_of("web:1"), image.Access(), str(tmp_path), str(skopeo)).architectures == ["arm64", "arm"]


def test_a_missing_image_is_read_at_its_source(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    skopeo, config = tmp_path / "skopeo", json.dumps({"config": {"Cmd": ["serve"]}})
    skopeo.write_text(f"#!/bin/sh\ncase \"$*\" in *oci:/built:1) echo '{config}';; *) exit 1;; esac\n")
    skopeo.chmod(0o755)
    monkeypatch.setenv("PATH", str(tmp_path))
    reference, access = f"own.example.org/web@sha256:{'a' * 64}", image.Access("own.example.org")
    with pytest.raises(image.ImageError):
        image.resolve(reference, access, str(tmp_path))
    found = image.resolve(reference, access, str(tmp_path), "oci:/built:1")
    assert (found.reference, found.command) == (reference, ["serve"])
