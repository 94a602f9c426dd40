# SPDX-License-Identifier: GPL-3.0-or-later
"""A release takes passwd and group from the one before it only if it would get the same."""

import contextlib
import pathlib
import types

import pytest

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import Owner
from ansible_collections.novacorrente.platform.plugins.module_utils._release import from_image
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Place


@pytest.mark.parametrize(
    ("image", "uid", "read"),
    [("one", 7, ["one"]), ("two", 7, ["one", "two"]), ("one", 8, ["one"] * 2)],
)
def test_the_image_is_read_again_for_another_image_or_user(tmp_path, monkeypatch, image, uid, read):
    opened = []
    releases = types.SimpleNamespace(base=str(tmp_path), path=lambda name: f"{tmp_path}/{name}")
    releases.here = lambda: Place("old", "a")
    monkeypatch.setattr(from_image, "ROOT", None)

    def provided(release, image, uid):
        wanted = {"image": image, "volumes": [], "user": f"{uid}:0", "assets": False}
        made = from_image.FromImage(wanted, releases, None, Owner(1, 1))
        made.user_from_layers = lambda _folder: False
        made.container_of = lambda image: contextlib.nullcontext(opened.append(image))
        made.text_of = lambda _container, _path: f"{image}:x:0:\n"
        assert made.provide(release)
        return pathlib.Path(releases.path(release), ".image/passwd").read_text()

    provided("old", "one", 7)
    assert provided("new", image, uid) == f"{image}:x:0:\napp:x:{uid}:0::/tmp:/bin/sh\n"
    assert opened == read
