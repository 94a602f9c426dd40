# SPDX-License-Identifier: GPL-3.0-or-later
"""What tools/images.py does with an image that is built. Scripts stand in for Docker and skopeo."""

from __future__ import annotations

import io
import json
import os
import pathlib
import runpy
import tarfile

import pytest
from plays import REPOSITORY, write_files

# As the one of Debian 12 with an engine that is newer.
SKOPEO = """#!/bin/sh
for last; do source=$target; target=$last; done
case $source in
docker-archive:*) [ "$(cat "${source#*:}")" = "redis" ] || exit 1 ;;
*) echo "client version 1.22 is too old" >&2; exit 1 ;;
esac
layout=${target#oci:}
mkdir "${layout%:*}"
echo '{"manifests": [{"digest": "sha256:abc"}]}' > "${layout%:*}/index.json"
"""
DOCKER = """#!/bin/sh
[ "$1" = save ] && echo "$3" > "${2#--output=}"
"""


def test_an_image_is_published_whatever_the_engine_says_to_skopeo(tmp_path: pathlib.Path, monkeypatch: pytest.MonkeyPatch) -> None:
    write_files(tmp_path, {"bin/docker": DOCKER, "bin/skopeo": SKOPEO})
    monkeypatch.setenv("PATH", f"{tmp_path}/bin:{os.environ['PATH']}")
    monkeypatch.setenv("LAB_STATE", str(tmp_path))
    tool = runpy.run_path(str(REPOSITORY / "tools/images.py"))
    known = tool["publish"](tool["Image"]("redis", tmp_path, "redis"), f"sha256:{'1' * 64}")
    assert known["digest"] == "sha256:abc"
    folder = tmp_path / "images" / "redis"
    assert json.loads((folder / "published.json").read_text(encoding="utf-8")) == known
    assert sorted(file.name for file in folder.iterdir()) == ["layout", "published.json"]


def test_the_context_of_a_users_image_is_as_private_as_after_umask_077() -> None:
    tool = runpy.run_path(str(REPOSITORY / "tools/images.py"))
    with tarfile.open(fileobj=io.BytesIO(tool["context_of"](tool["IMAGES"]["neo4j"]))) as archive:
        modes = {member.name: member.mode for member in archive}
    assert (modes["bin"], modes["bin/neo4j"], modes["pom.xml"]) == (0o700, 0o700, 0o600)


def test_the_umask_of_a_clone_does_not_build_an_image_again(tmp_path: pathlib.Path) -> None:
    write_files(tmp_path, {"Dockerfile": "FROM scratch\n", "start": ""})
    tool, plans = runpy.run_path(str(REPOSITORY / "tools/images.py")), []
    for mode in (0o755, 0o700, 0o644):
        (tmp_path / "start").chmod(mode)
        plans.append(tool["plan"](tool["Image"]("any", tmp_path, "any"), {}))
    assert plans[0] == plans[1] != plans[2]
