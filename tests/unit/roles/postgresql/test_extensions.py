# SPDX-License-Identifier: GPL-3.0-or-later
"""What extensions add to the image and the lock file, and what validation says of them."""

import hashlib

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access, ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._postgresql import extensions
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.postgresql_image import Extender
from ansible_collections.novacorrente.platform.plugins.plugin_utils._validation.postgresql_extensions import problems
from ansible_collections.novacorrente.platform.programs.postgresql import db_schemas

CRON = {"name": "pg_cron", "packages": ["postgresql-17-cron"], "preload": ["pg_cron"]}
POSTGIS = {"postgis": extensions.PACKAGED["postgis"]}


@pytest.fixture
def lock(tmp_path, monkeypatch):
    """Returns what a run has built, and the extensions of the lock file."""
    work, destination = [], images.Destination("192.0.2.1:5000")

    def built(what):
        work.append(what)
        digest = f"sha256:{hashlib.sha256(repr(work).encode()).hexdigest()}"
        (tmp_path / images.STORE / images.layout_name("postgresql", digest)).mkdir(parents=True, exist_ok=True)
        return digest

    def run(asked=(), stated=(), update=()):
        work.clear()
        extender = Extender(asked, extensions.stated_in(stated), str(tmp_path), destination, images_fetch.hide)
        given = (str(tmp_path), "", {"postgresql": "build:"}, destination, Access(), update)
        images_fetch.lock(*given, extenders={"postgresql": extender})
        entry = yaml.safe_load((tmp_path / images.LOCK_FILE).read_text())["registry_locked"]["postgresql"]
        return " ".join(work), " ".join(entry.get("added", ()))

    monkeypatch.setattr(images_fetch, "digest_of", lambda *_: built("source"))
    monkeypatch.setattr(Extender, "build", lambda *_: built("layer"))
    return run


@pytest.mark.parametrize(
    ("before", "then", "work", "added"),
    [
        ([], {"asked": ["vector", "pg_trgm", "mistyped"]}, "", ""),
        ([], {"asked": ["postgis"]}, "layer", "postgis"),
        (["postgis"], {}, "", "postgis"),
        (["postgis"], {"asked": ["postgis_raster"]}, "", "postgis postgis_raster"),
        (["postgis"], {"stated": [CRON]}, "layer", "pg_cron postgis"),
        (["postgis"], {"update": ["all"]}, "source layer", "postgis"),
        (["postgis"], {"stated": [{"name": "postgis", "packages": []}]}, "source", ""),
        (["postgis", "rum"], {"stated": [{"name": "rum", "packages": []}]}, "source layer", "postgis"),
    ],
)
def test_what_is_built(lock, before, then, work, added):
    lock(before)
    assert lock(**then) == (work, added)
    assert lock(**{**then, "update": []}) == ("", added)


def test_a_new_clone_builds_only_for_a_new_package(lock, tmp_path):
    lock(["postgis"])
    images_fetch.remove_whole(tmp_path / images.STORE)
    assert [lock(["postgis"]), lock(["rum"])] == [("", "postgis"), ("source layer", "postgis rum")]


def test_the_lock_file_cannot_give_apt_an_option(lock, tmp_path):
    lock(["rum"])
    file = tmp_path / images.LOCK_FILE
    file.write_text(file.read_text().replace("postgresql-17-rum", "-oa=b"))
    with pytest.raises(ImageError, match="is not a lock file"):
        lock()


def test_a_known_extension_of_the_projects_own_dockerfile_is_not_installed_again():
    additions = {**POSTGIS, **extensions.stated_in([CRON])}
    assert extensions.packages_of(additions, ["postgis", "pg_cron"]) == {"postgresql-17-cron"}


@pytest.mark.parametrize(
    ("given", "stated", "loaded"),
    [
        ({}, [], "own"),
        ({}, [CRON], "own,pg_cron"),
        ({"shared_preload_libraries": ""}, [CRON], "pg_cron"),
        ({"SHARED_PRELOAD_LIBRARIES": "a, pg_cron"}, [CRON], "a, pg_cron"),
    ],
)
def test_libraries(given, stated, loaded):
    assert extensions.with_libraries(given, stated, {}, "own") == {"shared_preload_libraries": loaded}


@pytest.mark.parametrize(
    ("asked", "stated", "locked", "said"),
    [
        (["vector", "uuid-ossp"], [], {}, ""),
        ("postgis", [], {"added": POSTGIS}, ""),
        (["postgis"], [], {}, "web.uses.postgresql.extensions ('postgis') names postgis, which is not built yet"),
        (["postgiss"], [], {}, "which the image lacks (did you mean postgis?)"),
        (["pgvector"], [], {}, "did you mean vector?"),
        (["own"], [], {"source": "build:images/postgresql"}, ""),
        (["own"], [], {"digest": "of another image"}, ""),
        ([], [CRON], {}, "not built yet"),
        (["pg_cron"], [CRON], {"added": extensions.stated_in([CRON])}, ""),
        ([], [CRON], {"source": "example.org/postgresql:1"}, "does not build the image"),
        ([], [CRON, CRON], {}, "has a name twice"),
        ([], [{**CRON, "packages": ["a; id"]}], {}, "postgresql_extensions[0].packages[0] ('a; id')"),
        ([], [{**CRON, "packages": ["haproxy-"]}], {}, "a Debian package"),
        ([], [{**CRON, "preload": ["a,b"]}], {}, "the name of a library"),
        ([], ["postgis"], {}, "is not a dictionary"),
    ],
)
def test_validation(asked, stated, locked, said):
    apps = {"web": {"uses": {"postgresql": {"extensions": asked}}}, "other": {"uses": ["postgresql"]}}
    values = {"postgresql_image": "postgresql@1", "postgresql_extensions": stated, "platform_apps": apps}
    found = [str(problem) for problem, _fix in problems(values, {"source": "build:", "digest": "1", **locked})]
    assert len(found) == bool(said) and said in "".join(found)


@pytest.mark.parametrize(
    ("path", "dumped", "result"),
    [
        ("public", {"postgis": "public", "citext": "own"}, "public"),
        ('"a, b",public', {"postgis": 'g"is'}, '"a, b", public, "g""is"'),
        ("public", {"citext": "heroku_ext", "hstore": "heroku_ext"}, 'public, "heroku_ext"'),
        ("extensions, public", {"postgis": "extensions"}, "extensions, public"),
    ],
)
def test_the_search_path_after_an_import(path, dumped, result):
    assert db_schemas.search_path(path, {"postgis": "public"}, dumped) == result
