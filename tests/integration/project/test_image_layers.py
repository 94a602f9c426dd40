# SPDX-License-Identifier: GPL-3.0-or-later
"""A host uses the layers that its engine has: for assets and users, and for the image that it has built."""

import contextlib
import dataclasses
import io
import json
import os
import pathlib
import secrets
import tarfile
import types
import zipfile

import image_registry
import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker
from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import Owner
from ansible_collections.novacorrente.platform.plugins.module_utils._images import building, kept, layers
from ansible_collections.novacorrente.platform.plugins.module_utils._images.errors import ImageError
from ansible_collections.novacorrente.platform.plugins.module_utils._images.layouts import Stored
from ansible_collections.novacorrente.platform.plugins.module_utils._release import assets, from_image, overlay
from ansible_collections.novacorrente.platform.plugins.module_utils._release.model import Place

pytestmark = pytest.mark.servers
OPAQUE = ".wh..wh..opq"


@pytest.fixture(autouse=True)
def _overlay2():
    if not kept.is_useful() or not overlay.sees_trusted_attributes():
        pytest.skip("needs root, and Docker with overlay2")


def tar_of(entries):
    """A value is bytes for a file, a text for a symbolic link, or a list with the first name of a hard link."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as made:
        for name, content in entries.items():
            item = tarfile.TarInfo(name)
            if isinstance(content, bytes):
                item.size = len(content)
            elif isinstance(content, str):
                item.type, item.linkname = tarfile.SYMTYPE, content
            else:
                item.type, item.linkname = tarfile.LNKTYPE, content[0]
            made.addfile(item, io.BytesIO(content) if item.size else None)
    return stream.getvalue()


def jar_of(name):
    stream = io.BytesIO()
    with zipfile.ZipFile(stream, "w") as made:
        made.writestr(f"BOOT-INF/classes/static/{name}.12345678.js", name)
    return stream.getvalue()


@contextlib.contextmanager
def loaded(folder, *contents):
    """An image with these layers, from the bottom up."""
    tag = building.new_tag("test")
    files = {f"{number}.tar": tar_of({**each, "unique": tag.encode()}) for number, each in enumerate(contents)}
    rootfs = {"type": "layers", "diff_ids": [image_registry.digest(layer) for layer in files.values()]}
    config = {"architecture": "amd64", "os": "linux", "rootfs": rootfs, "config": {"Volumes": {"/volume": {}}}}
    listed = [{"Config": "config.json", "Layers": list(files), "RepoTags": [tag]}]
    files.update({"config.json": json.dumps(config).encode(), "manifest.json": json.dumps(listed).encode()})
    (folder / "image.tar").write_bytes(tar_of(files))
    docker.output("load", f"--input={folder}/image.tar")
    try:
        yield tag
    finally:
        docker.output("rmi", tag)


def provided(base, image):
    """The files that a release gets, and whether that took a container."""
    (base / "releases/new").mkdir(parents=True)
    releases = types.SimpleNamespace(base=str(base), folder=f"{base}/releases", tier=f"test-{secrets.token_hex(4)}")
    releases.path, releases.here = lambda name: f"{base}/releases/{name}", lambda: Place("old", "a")
    releases.recorded = lambda name: {"images": [image]} if name == "new" else {}
    wanted = {"image": image, "volumes": [], "user": "7:7", "assets": True}
    made, containers = from_image.FromImage(wanted, releases, None, Owner(1, 1)), []
    container_of = made.container_of
    made.container_of = lambda image: containers.append(image) or container_of(image)
    assert made.provide("new")
    return {path.name: path.read_bytes() for path in base.rglob("*") if path.is_file()}, bool(containers)


def compared(folder, monkeypatch, image):
    """As `provided`, which has to give what `docker cp` gives."""
    found, has_container = provided(folder / "layers", image)
    monkeypatch.setattr(overlay, "sees_trusted_attributes", lambda: False)
    assert provided(folder / "stream", image) == (found, True)
    return found, has_container


def scripts(found):
    return {name.partition(".")[0]: content for name, content in found.items() if name.endswith(".js")}


def test_the_layers_give_what_a_container_has(tmp_path, monkeypatch):
    write_files(tmp_path, {"outside/host.12345678.js": "host"})
    gone = ["html/deleted", "html/removed/a", "html/opaque/b", "html/opaque/deep/c", "html/file/d", "html/link/e"]
    gone += ["html/again/f", "usr/lib/static/library", "app/node_modules/dist/package"]
    there = ["html/replaced", "html/merged/low", "volume/static/volume", "html/lib/public", "html/a/first"]
    bottom = {f"{name}.12345678.js": b"low" for name in (*gone, *there)}
    bottom.update({"etc/passwd": b"old:x:1:1::/:/sh\n", "etc/group": b"old:x:1:\n", "html/was-link": "/usr/lib/static"})
    bottom.update({"bin/a": b"program", "bin/b": ["bin/a"], "app/old.jar": jar_of("old"), "lib/x.jar": jar_of("x")})
    middle = {f"html/.wh.{name}": b"" for name in ("deleted.12345678.js", "removed", "again")}
    middle.update({f"html/opaque/{OPAQUE}": b"", "html/opaque/deep/middle.12345678.js": b"middle"})
    middle.update({"html/file": b"file", "html/link": f"{tmp_path}/outside", "app/.wh.old.jar": b""})
    middle.update({"html/soft.12345678.js": f"{tmp_path}/outside/host.12345678.js", "etc/.wh.group": b""})
    new = ["replaced", "merged/high", "again/back", "was-link/own", "a.b/first", "opaque/above"]
    top = {f"html/{name}.12345678.js": b"top" for name in new}
    top.update({"app/app.jar": jar_of("jar"), "app/node_modules/a.war": jar_of("war"), "app/broken.jar": b"no"})
    top.update({"etc/passwd": b"new\xff:x:2:2::/:/sh\n", "html/large.12345678.js": bytes(101)})
    monkeypatch.setattr(assets, "LARGEST_FILE", 100)
    with loaded(tmp_path, bottom, middle, top) as image:
        found, has_container = compared(tmp_path, monkeypatch, image)
    assert not has_container
    assert scripts(found) == {
        **dict.fromkeys(["low", "volume", "public", "first"], b"low"),
        **dict.fromkeys(["replaced", "high", "back", "own", "above"], b"top"),
        **{name: name.encode() for name in ("middle", "jar", "war")},
    }
    assert found["passwd"].startswith(b"new\xff:") and found["group"].startswith(b"root:")


def test_hard_linked_assets_and_a_linked_passwd_are_left_to_the_engine(tmp_path, monkeypatch):
    files = {"a/lib/first": b"1", "html/second.12345678.js": ["a/lib/first"], "html/own.12345678.js": b"2"}
    files.update({"z": ["html/own.12345678.js"], "etc/passwd": "/users", "users": b"linked:x:2:2::/:/sh\n"})
    with loaded(tmp_path, files) as image:
        found, has_container = compared(tmp_path, monkeypatch, image)
    assert has_container and scripts(found) == {"own": b"2"} and found["passwd"].startswith(b"linked:")


@pytest.mark.parametrize(
    ("path", "attribute", "value"),
    [("html", "redirect", b"/old"), ("html", "opaque", b"x"), ("html/a.12345678.js", "metacopy", b"")],
)
def test_other_features_of_the_overlay_are_left_to_the_engine(tmp_path, path, attribute, value):
    write_files(tmp_path, {"html/a.12345678.js": ""})
    os.setxattr(tmp_path / path, f"trusted.overlay.{attribute}", value)
    with pytest.raises(overlay.NeedsContainer, match=attribute):
        assets.candidates_in([str(tmp_path)])


@pytest.fixture
def job(tmp_path):
    write_files(tmp_path, {"code/Dockerfile": "FROM scratch\nCOPY text /", "code/text": secrets.token_hex(16)})
    records = tmp_path / "records"
    yield building.Job("web", f"{tmp_path}/code", f"{tmp_path}/code/Dockerfile", "amd64", records=str(records))
    for record in list(records.iterdir()):
        kept.remove(record)


def built(job):
    """The layout, and the ID of its image."""
    layout = pathlib.Path(job.context).with_name(secrets.token_hex(4))
    manifest = building.build(job, layout, building.hide)
    layers.complete(manifest, {}, layout)
    return Stored(f"oci:{layout}"), manifest["config"]["digest"]


def exists(image):
    return docker.run("image", "inspect", image).code == 0


def test_the_host_pulls_no_layer_of_its_own_build_and_removes_the_image_as_any_other(tmp_path, monkeypatch, job):
    stored, image = built(job)
    blobs = [stored.read(digest) for digest in (stored.digest, *stored.blobs)]
    monkeypatch.setattr(image_registry, "blobs_of", lambda _text: blobs)
    with image_registry.docker_hub(tmp_path, {"web:1": ""}) as requests:
        address = (tmp_path / ".config/containers/registries.conf").read_text().split('"')[3]
        docker.output("pull", reference := f"{address}/web@{stored.digest}")
    try:
        kept.remove(tmp_path / "records/web")
        assert exists(reference) and not [request for request in requests if "/blobs/" in request]
    finally:
        docker.output("rmi", reference)
    assert not exists(image)
    assert built(dataclasses.replace(job, records=""))[0].digest == stored.digest


def test_an_image_that_was_never_pulled_goes_with_a_later_build(tmp_path, job):
    def changed(name):
        (tmp_path / "code/text").write_text(secrets.token_hex(16))
        return built(dataclasses.replace(job, name=name))[1]

    images = [changed("old"), changed("web"), changed("waiting")]
    os.utime(tmp_path / "records/old", (0, 0))
    images.append(changed("web"))
    assert list(map(exists, images)) == [False, False, True, True]


def test_an_image_with_a_secret_is_not_kept(tmp_path, job):
    with pytest.raises(ImageError, match="contains the value"):
        building.build(
            dataclasses.replace(job, secrets={"token": (tmp_path / "code/text").read_text()}),
            tmp_path / "layout",
            building.hide,
        )
    with tarfile.open(tmp_path / "layout.tar") as saved:
        config = saved.extractfile(json.load(saved.extractfile("manifest.json"))[0]["Config"]).read()
    assert not exists(image_registry.digest(config))
