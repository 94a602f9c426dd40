# SPDX-License-Identifier: GPL-3.0-or-later
"""The verbs test-release and preview, with a real inventory and skopeo. The playbooks and Docker are replaced."""

import gzip
import hashlib
import io
import json
import os
import pathlib
import tarfile
from unittest import mock

import pytest
from click.testing import CliRunner
from plays import NOWHERE, write_files

from ansible_collections.novacorrente.platform.plugins.module_utils._images import building, client, layers, layouts
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import builders, images, images_fetch
from corrente import main

INVENTORY = pathlib.Path("inventories/prod")
APPS = """
platform_preview_domain: preview.test
platform_preview_logins: {ana: twelve-letters}
platform_apps:
  shop: {build: shop, hosts: app, port: 80, secrets: {A: a}, env: {B: b}, copies: {mask: false, keep: [A, B]}}
  blog:
    image: blog:1
    hosts: app
    port: 80
"""
PREVIEWS = [{"name": name, "app": "shop", "image": "i", "url": f"https://{name}.test", "expires": "e"} for name in "ab"]


def build(_job, archive, _show):
    """An archive as of `docker save`, with another digest each time."""
    layer = bytes(1024)
    rootfs = {"type": "layers", "diff_ids": [f"sha256:{hashlib.sha256(layer).hexdigest()}"]}
    config = json.dumps({"config": {"User": os.urandom(8).hex()}, "rootfs": rootfs}).encode()
    files = {"manifest.json": b'[{"Config": "config", "Layers": ["layer"]}]', "config": config, "layer": layer}
    with tarfile.open(archive, "w") as tar:
        for name, content in files.items():
            member = tarfile.TarInfo(name)
            member.size = len(content)
            tar.addfile(member, io.BytesIO(content))
    return True


def lock(*update):
    builds, destination = {"app-shop": Build("shop")}, images.Destination("127.0.0.1:5000")
    places = str(INVENTORY.resolve()), os.getcwd()
    done = images_fetch.lock(*places, images.sources_of(builds), destination, Access(), update, builds=builds)
    return done["images"]["app-shop"]


def files_in(folder):
    return {path: path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def corrente(words, status=0):
    done = CliRunner().invoke(main.corrente, words, catch_exceptions=False)
    assert done.exit_code == status, done.output
    return done


@pytest.fixture(autouse=True)
def played(tmp_path, monkeypatch):
    """The variables of the last playbook, and the inventory's files while it ran."""
    seen = {}

    def start(name, _words, variables, **_options):
        seen.clear()
        seen.update(variables, playbook=name, files=files_in(INVENTORY))
        for entry in variables.get("registry_images", ()):
            assert entry["digest"] in pathlib.Path(entry["source"].split(":")[1], "index.json").read_text()
        if name == "preview":
            pathlib.Path(variables["preview_file"]).write_text(json.dumps({"previews": PREVIEWS}))
        return 0

    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr("corrente.playbooks.start", start)
    monkeypatch.setattr(building, "save", build)
    monkeypatch.setattr(builders, "chosen", lambda _destination: None)
    hosts = {group: {"hosts": {"node1": NOWHERE}} for group in ("app", "registry")}
    write_files(tmp_path, {"ansible.cfg": "", "shop/Dockerfile": "FROM scratch"})
    write_files(INVENTORY, {"hosts.yml": hosts, "group_vars/all/apps.yml": APPS})
    return seen


@pytest.fixture
def changed(tmp_path):
    lock()
    write_files(tmp_path, {"shop/code": "new"})


def test_a_preview_never_changes_the_inventory_or_its_builds(played, changed):
    before = files_in(INVENTORY)
    assert json.loads(corrente("preview up b --json --hours 2").stdout) == {"previews": PREVIEWS}
    assert played["files"] == before == files_in(INVENTORY)
    assert played["preview_image"].startswith("127.0.0.1:5000/preview-shop:dirty-") and played["preview_hours"] == 2
    assert [each["name"] for each in played["registry_images"]] == ["app-shop", "preview-shop"]


def test_a_preview_builds_its_frontend_too(tmp_path, played):
    pages = "  pages: {build: shop, hosts: app, port: 80, routes: [/], uses: [shop]}\n"
    apps = APPS.replace("secrets:", "volumes: {a: /a}, secrets:") + pages
    write_files(INVENTORY, {"group_vars/all/apps.yml": apps})
    builds = {"app-shop": Build("shop"), "app-pages": Build("shop")}
    given = (images.sources_of(builds), images.Destination("127.0.0.1:5000"), Access())
    images_fetch.lock(str(INVENTORY.resolve()), os.getcwd(), *given, builds=builds)
    write_files(tmp_path, {"shop/code": "new"})
    corrente("preview up b")
    assert played["preview_images"]["pages"].startswith("127.0.0.1:5000/preview-pages:dirty-")
    assert [each["name"] for each in played["registry_images"]][2:] == ["preview-shop", "preview-pages"]


@pytest.mark.parametrize(("update", "code", "same"), [([], "new", True), (["all"], "new", False), ([], "newer", False)])
def test_a_deployment_of_the_same_files_locks_the_tested_image(tmp_path, played, changed, update, code, same):
    before = files_in(INVENTORY / "group_vars")
    corrente("test-release shop")
    assert files_in(INVENTORY / "group_vars") == before
    write_files(tmp_path, {"shop/code": code})
    assert (lock(*update) == played["test_release_image"]) == same
    assert lock() == lock() and not files_in(INVENTORY / images_fetch.TESTED)
    corrente("test-release shop")
    assert played["test_release_image"] == ""


def test_a_build_for_another_registry_gets_only_the_tag_of_its_digest(played, changed, monkeypatch):
    write_files(INVENTORY, {"group_vars/all/more.yml": {"registry_push_to": "127.0.0.1:1/team"}})
    with mock.patch.object(client.Repository, "push", autospec=True) as push:
        corrente("test-release shop")
    ((repository, _image, tags),) = (call.args for call in push.call_args_list)
    assert (repository.origin, repository.name) == ("https://127.0.0.1:1", "team/app-shop")
    assert tags == [f"app-shop-{played['test_release_image'][-64:-48]}"]
    assert "registry_images" not in played


@pytest.mark.parametrize(
    ("words", "variables", "shown"),
    [
        ("test-release blog --tag 1.10", {"test_release_app": "blog", "test_release_image": "blog:1.10"}, ""),
        ("preview up a --image a:2", {"preview_app": "shop", "preview_image": "a:2", "preview_hours": None}, ""),
        ("preview up shop a --image a:2", {"preview_app": "shop", "preview_name": "a"}, ""),
        ("preview up a shop --image a:2", {"preview_app": "shop", "preview_name": "a"}, ""),
        ("preview up -a shop blog --image a:2", {"preview_app": "shop", "preview_name": "blog"}, ""),
        ("test-release --app blog", {"test_release_app": "blog"}, ""),
        ("preview down c", {"preview_action": "down", "preview_name": "c"}, "b.test"),
        ("preview -e prod list", {"preview_action": "list"}, "a.test"),
        ("deploy blog", {"playbook": "internal.run", "rollout_sequence": "deployment", "test_release_skip": None}, ""),
        ("deploy blog --skip-test", {"test_release_skip": True}, ""),
        ("deploy blog --tag 2 --skip-test", {"test_release_skip": True}, ""),
    ],
)
def test_options_reach_the_playbook(played, monkeypatch, words, variables, shown):
    monkeypatch.setattr("corrente.images.lock", lambda *_: False)
    assert shown in corrente(words).stdout
    assert {name: played.get(name) for name in variables} == variables


@pytest.mark.parametrize(
    ("words", "apps", "status", "told"),
    [
        ("test-release shpo", APPS, 1, "has: shop, blog"),
        ("test-release shop", APPS, 1, "has not been deployed"),
        ("test-release shop --tag 2", APPS, 1, "comes from the lock file"),
        ("test-release blog --tag 2 --image a", APPS, 2, "not both"),
        ("test-release blog --image ''", APPS, 1, "--image is ''"),
        ("preview up Fix/cart", APPS, 1, "Fix/cart"),
        ("preview up a--b", APPS, 1, "single hyphens"),
        ("preview up shop --app shpo", APPS, 1, "APP ('shpo')"),
        ("preview up a --hours 0", APPS, 1, "--hours"),
        ("preview up a", APPS.replace("false", "true"), 1, "copies.mask"),
        ("preview up a --app blog", APPS, 1, "platform_apps.blog.copies.mask"),
        ("preview up a", APPS + "    copies: {mask: mask}", 1, "one of shop, blog"),
        ("preview up a", APPS.replace("preview.test", ""), 1, "platform_preview_domain"),
    ],
)
def test_bad_input_starts_nothing(played, words, apps, status, told):
    write_files(INVENTORY, {"group_vars/all/apps.yml": apps})
    assert told in corrente(words, status).output and not played


@pytest.mark.parametrize("steps", [[()], [["app-shop"], ["app-worker"]]], ids=["together", "one after the other"])
def test_equal_builds_are_built_once(tmp_path, monkeypatch, steps):
    builds = {"app-shop": Build("shop"), "app-worker": Build("shop"), "app-other": Build("shop", target="other")}
    given = (images.sources_of(builds), images.Destination("127.0.0.1:5000"), Access())
    images_fetch.lock(str(INVENTORY.resolve()), os.getcwd(), *given, builds=builds)
    write_files(tmp_path, {"shop/code": "new"})
    monkeypatch.setattr(building, "save", mock.Mock(side_effect=build))
    for only in [*steps, ["app-other"]]:
        locked = images_fetch.lock(str(INVENTORY.resolve()), os.getcwd(), *given, builds=builds, only=only)["images"]
    shop, worker, other = (locked[name].partition("@")[2] for name in builds)
    assert shop == worker != other and building.save.call_count == 2


def test_a_layer_is_compressed_once(tmp_path, changed):
    """All builds have the same layer. The earlier one gets another compression, which a build would not choose."""
    (earlier,) = (INVENTORY / images.STORE).glob("app-shop-*")
    (known,) = list(layers.known_layers([earlier]).items())
    packed = gzip.compress(bytes(1024), compresslevel=0)
    descriptor = {**known[1].descriptor, **layouts.add_blob(earlier, [packed])}
    reused = {known[0]: layers.Layer(descriptor, layouts.blob_of(earlier, descriptor["digest"]))}
    with mock.patch.object(layers, "known_layers", return_value=reused):
        built = INVENTORY / images.STORE / images.layout_name("app-shop", lock().partition("@")[2])
    (layer,) = list(layers.known_layers([built]).values())
    assert layer.file.read_bytes() == packed and not layer.file.is_symlink()


@pytest.mark.parametrize(("words", "fresh"), [("deploy shop", False), ("deploy shop --rebuild", True)])
def test_only_a_build_that_is_asked_for_drops_the_cache(changed, words, fresh):
    with mock.patch.object(building, "save", side_effect=build) as save, mock.patch.object(images, "choices_of"):
        corrente(words)
    assert [call.args[0].fresh for call in save.call_args_list] == [fresh]
