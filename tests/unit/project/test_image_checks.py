# SPDX-License-Identifier: GPL-3.0-or-later
"""What a built image has, compared with the mounts that it replaces and the volumes that cover it."""

import io
import json
import pathlib
import tarfile
import types

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images import layouts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import image_checks, images
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.mounted_files import SourceMount

BASE = {"bin/sh": "a shell", "srv/keep/.gitkeep": "x", "srv/keep/empty": ""}
ENTRY = {"build": ".", "hosts": "app"}


def layer_of(files):
    """A text that begins with > is a symbolic link."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as archive:
        for name, text in files.items():
            member = tarfile.TarInfo(name)
            if text.startswith(">"):
                member.type, member.linkname, text = tarfile.SYMTYPE, text[1:], ""
            member.size = len(text)
            archive.addfile(member, io.BytesIO(text.encode()))
    return stream.getvalue()


def stored(*layers, volumes=()):
    """The reference of a new image in the store of the inventory prod."""
    new = pathlib.Path("prod", images.STORE, "new")
    config = layouts.add_blob(new, [json.dumps({"config": {"Volumes": {path: {} for path in volumes}}}).encode()])
    blobs = [layouts.add_blob(new, [each if isinstance(each, bytes) else layer_of(each)]) for each in (BASE, *layers)]
    manifest = layouts.add_blob(new, [json.dumps({"config": config, "layers": blobs}).encode()])
    layouts.write_index(new, manifest)
    new.rename(new.with_name(images.layout_name("app-shop", manifest["digest"])))
    return f"shop@{manifest['digest']}"


def warnings(new, old="", **keys):
    inventory = types.SimpleNamespace(application=lambda _name, _keys: {**ENTRY, **keys})
    return "\n".join(image_checks.warnings_on(inventory, "prod", "shop", Build("."), new, old))


@pytest.fixture(autouse=True)
def project(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    write_files(tmp_path, {"code/main.py": "1", "code/views/a.html": "2", "code/README.md": "3", "prod/hosts": ""})


@pytest.mark.parametrize(
    ("layers", "wanted"),
    [
        ([{"app/main.py": "1", "app/views/a.html": "2"}], ""),
        ([{"app": ">srv/real", "srv/real/main.py": "1", "srv/real/views/a.html": "2"}], ""),
        ([], "lacks the code: main.py, views, which Compose mounted at /app. Add `COPY code /app` to Dockerfile."),
        ([{"app/main.py": "1"}], "Add `COPY code/views /app/views`"),
        ([{"app/main.py": "1", "app/views/a.html": "2"}, {"app/.wh.views": ""}], "The image lacks views,"),
        ([{"app/views/a.html": "2"}, {"app/.wh..wh..opq": "", "app/main.py": "1"}], "The image lacks views,"),
        ([b"\x28\xb5\x2f\xfd no layer"], "were not checked: a layer of the image cannot be read"),
    ],
)
def test_a_mount_is_checked_until_an_image_has_its_files(layers, wanted):
    image_checks.store_unchecked("prod", {"shop": [SourceMount("code", "/app")]})
    found = warnings(stored(*layers))
    assert wanted in found and bool(found) == bool(wanted) == bool(image_checks.unchecked_in("prod"))


@pytest.mark.parametrize(
    ("keys", "declared", "wanted"),
    [
        ({"volumes": {"gems": "/gems"}}, [], "The volume at /gems hides the files that later releases have there"),
        ({}, ["/gems"], "remove that VOLUME from the Dockerfile"),
        ({"writable": ["/gems"]}, ["/gems"], ""),
        ({"volumes": {"keep": "/srv/keep", "gem": "/gem"}}, [], ""),
        ({"volumes": {"gems": {"path": "/gems", "from": "other"}}}, [], ""),
    ],
)
def test_a_volume_over_files_of_the_image(keys, declared, wanted):
    found = warnings(stored({"gems/rack/a.rb": "1"}, volumes=declared), **keys)
    assert wanted in found and bool(found) == bool(wanted)


def test_a_later_build_names_only_the_files_that_have_changed():
    first = stored({"gems/rack.rb": "1", "gems/puma.rb": "1", "main.rb": "1"})
    same = stored({"gems/rack.rb": "1", "gems/puma.rb": "1", "main.rb": "2"})
    newer = stored({"gems/rack.rb": "2", "gems/puma.rb": "1", "main.rb": "2"})
    assert warnings(same, first, volumes={"gems": "/gems"}) == ""
    assert "such as rack.rb:" in warnings(newer, same, volumes={"gems": "/gems"})


def test_a_damaged_list_of_mounts_stops_no_build(tmp_path):
    write_files(tmp_path, {f"prod/{image_checks.UNCHECKED}": "<<<<<<< HEAD"})
    assert "is damaged. Restore it from version control" in warnings(stored())
