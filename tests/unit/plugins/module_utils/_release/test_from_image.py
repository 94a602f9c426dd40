# SPDX-License-Identifier: GPL-3.0-or-later
"""What a host takes from an image's files: assets, the first content of a volume, and a user's name."""

from __future__ import annotations

import io
import os
import tarfile
import types
import zipfile

import pytest
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._base import docker, tree
from ansible_collections.novacorrente.platform.plugins.module_utils._release import assets, overlay, volumes
from ansible_collections.novacorrente.platform.plugins.module_utils._release.from_image import FromImage, with_entry
from ansible_collections.novacorrente.platform.plugins.module_utils._release.on_disk import Releases

ME = tree.Owner(os.getuid(), os.getgid())


def archive(*entries):
    """Each entry is a name, and bytes for a file, None for a directory, or the target of a link."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w") as made:
        for name, content in entries:
            item = tarfile.TarInfo(name)
            item.mode = 0o4755
            if isinstance(content, bytes):
                item.size = len(content)
            else:
                item.type, item.linkname = (tarfile.SYMTYPE, content) if content else (tarfile.DIRTYPE, "")
            made.addfile(item, io.BytesIO(content) if isinstance(content, bytes) else None)
    return tarfile.open(fileobj=io.BytesIO(stream.getvalue()), mode="r|")


@pytest.mark.parametrize(
    "path",
    [
        "usr/share/nginx/html/assets/index-BxK3_a9f.js",
        "usr/share/nginx/html/assets/About-qwertzui.js",
        "usr/share/nginx/html/assets/logo-D-1xAb_c.svg",
        "usr/share/nginx/html/chunk-ABCD2345.js",
        "app/build/static/js/main.3f2a9c1b.chunk.js",
        "app/.next/static/chunks/app/[slug]/page-abc123def4567890.js",
        "app/.next/static/css/abc123def4567890.css",
        "app/.output/public/_nuxt/BxK3_a9f.js",
        "app/build/client/_app/immutable/chunks/BxK3_a9f.js",
        "srv/server/staticfiles/admin/css/base.3f2a9c1b4d5e.css",
        "var/www/html/public/vendor/x/app.3f2a9c1b4d5e.css",
        f"rails/public/assets/application-{'a1' * 32}.js",
    ],
)
def test_hashed_files_of_the_usual_frameworks_are_kept(path):
    assert assets.key_of(path) == os.path.basename(path)


@pytest.mark.parametrize(
    "path",
    [
        "usr/share/nginx/html/main.js",
        "app/static/bootstrap.min.css",
        "app/public/users-20240101.json",
        "app/dist/ValidationError.js",
        "app/dist/auth.Services.js",
        "app/build/oauth2Config.js",
        "usr/share/nodejs/jest/build/chunk-ABCD2345.js",
        "app/dist/assets/index-BxK3_a9f.js.map",
        "app/.next/server/chunks/abc123def4567890.js",
        "app/build/server/assets/index-BxK3_a9f.js",
        "app/node_modules/vite/dist/chunks/dep-BxK3_a9f.js",
        "usr/lib/python3/site-packages/x/static/app.3f2a9c1b4d5e.js",
        "etc/keys/service-account-3f2a9c1b4d5e.json",
    ],
)
def test_other_files_are_not(path):
    assert assets.key_of(path) == ""


@pytest.mark.parametrize(
    ("directory", "entered"),
    [
        ("/usr/lib", False),
        ("/usr/share/doc", False),
        ("/app/node_modules/a/lib", False),
        ("/usr/share", True),
        ("/app/public/lib", True),
        ("/app/node_modules", True),
    ],
)
def test_a_directory_is_skipped_if_it_can_have_neither_assets_nor_a_java_application(directory, entered):
    assert assets.may_have_assets(directory) == entered


@pytest.mark.parametrize(
    "printed",
    ["", "null", '{"Name": "overlayfs", "Data": null}', '{"Name": "overlay2", "Data": null}', '{"Name": "btrfs"}'],
)
def test_other_image_stores_need_a_container(monkeypatch, printed):
    monkeypatch.setattr(docker, "run", lambda *_words: docker.Answer(0, printed, ""))
    with pytest.raises(overlay.NeedsContainer):
        overlay.layers_of("image")


@pytest.mark.parametrize(
    ("capabilities", "users", "sees"),
    [("1ffffffffff", "0 0 4294967295", True), ("a80425fb", "0 0 4294967295", False), ("1ffffffffff", "0 1 9", False)],
)
def test_only_the_root_of_the_machine_sees_opaque_directories(monkeypatch, capabilities, users, sees):
    files = {"/proc/self/status": f"CapEff:\t{capabilities}\n", "/proc/self/uid_map": users}
    monkeypatch.setattr(overlay, "text_of", files.get)
    assert overlay.sees_trusted_attributes() == sees


def test_the_store_has_the_files_of_the_images_that_are_left(tmp_path, monkeypatch):
    monkeypatch.setattr(assets, "ROOT", ME)
    jar = io.BytesIO()
    with zipfile.ZipFile(jar, "w") as made:
        made.writestr("BOOT-INF/classes/static/main.22222222.js", "two")
    both, build = ("html/both.33333333.js", b"both"), ("app/.next/static/AbCdEfGhIjKlMnOpQrStU/_buildManifest.js", b"next")
    store = assets.Store(str(tmp_path))
    first = archive(("html/main.11111111.js", b"one"), both, ("html/link.44444444.js", "/etc/shadow"))
    second = archive(("app/app.jar", jar.getvalue()), both, build, ("app/broken.jar", b"no"))
    store.add("a@sha256:1", assets.assets_in(first, store.folder))
    store.add("a@sha256:2", assets.assets_in(second, store.folder))
    assert len(os.listdir(store.files)) == 4
    store.keep_only(["a@sha256:2"])
    kept = {path.name: path.read_text() for path in (tmp_path / "assets/files").iterdir()}
    assert kept == {"main.22222222.js": "two", "both.33333333.js": "both", "AbCdEfGhIjKlMnOpQrStU--_buildManifest.js": "next"}
    assert (store.has("a@sha256:1"), store.has("a@sha256:2")) == (False, True)


def test_a_volume_is_there_whole_or_not_at_all_and_nothing_leaves_it(tmp_path):
    outside, directory = tmp_path / "outside", tmp_path / "data/themes"
    outside.mkdir()
    entries = [("themes", None), ("themes/a", None), ("themes/a/b", b"b"), ("themes/out", str(outside)), ("themes/out/c", b"c"), ("themes/../../d", b"d")]
    volumes.NewVolume(str(directory), ME).fill(archive(("themes", None), ("themes/half", b"")), as_root=False)
    assert not directory.exists()
    volume = volumes.NewVolume(str(directory), ME)
    volume.fill(archive(*entries, ("themes/out", b"over the link")), as_root=False)
    volume.finish()
    assert sorted(str(path.relative_to(tmp_path)) for path in tmp_path.rglob("*")) == [
        "data",
        *(f"data/themes{below}" for below in ("", "/a", "/a/b", "/out")),
        "outside",
    ]
    assert (directory / "a/b").stat().st_mode & 0o7777 == 0o755


@pytest.mark.parametrize(("kind", "source"), [("volume", "running"), ("bind", "web.image")])
def test_a_new_volume_gets_the_files_of_the_anonymous_one_of_format_2(tmp_path, monkeypatch, kind, source):
    for name in ("running", "web.image"):
        (tmp_path / name / "data").mkdir(parents=True)
        (tmp_path / name / "data/notes").write_text(name)
    script = f"""#!/bin/sh
    case $1 in
      inspect) echo '[{{"Type": "{kind}", "Destination": "/data"}}]' ;;
      cp) tar -c -C "{tmp_path}/${{3%:*}}" data ;;
    esac
    """
    write_files(tmp_path, {"bin/docker": script})
    monkeypatch.setenv("PATH", str(tmp_path / "bin"), prepend=":")
    releases = Releases(str(tmp_path / "root"), "web")
    engine = types.SimpleNamespace(containers=lambda: [types.SimpleNamespace(name="running", slot="a")])
    wanted = {"image": "web@sha256:1", "volumes": [{"directory": "web/data/own", "path": "/data"}]}
    wanted.update(as_root=False, open_volumes=False, user="", assets=False)
    FromImage(wanted, releases, engine, ME).provide("1")
    assert (tmp_path / "root/web/data/own/notes").read_text() == source


@pytest.mark.parametrize(
    ("text", "added"),
    [("root:x:0:0::/:/sh", "\napp:x:7:rest\n"), ("app:x:1:1::/:/sh\n", "platform-app:x:7:rest\n"), ("node:x:7:7::/:/sh\n", "")],
)
def test_a_user_gets_a_name_that_is_free(text, added):
    assert with_entry(text, "7", "rest") == text + added


@pytest.mark.parametrize(("is_open", "mode"), [(False, 0o770), (True, 0o775)])
def test_only_the_users_of_containers_can_enter_an_open_volume(tmp_path, is_open, mode):
    volumes.NewVolume(str(tmp_path / "data/site"), ME, is_open).finish()
    parent, own = ((tmp_path / name).stat().st_mode & 0o777 for name in ("data", "data/site"))
    assert own == mode and not parent & own & 0o007
