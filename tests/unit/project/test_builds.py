# SPDX-License-Identifier: GPL-3.0-or-later
"""The key `build`: when an application is built again, and with which tag."""

import os

import pytest
from plays import write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build, Built
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import Access
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import images, images_fetch
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of


@pytest.fixture
def machine(tmp_path):
    made = Machine(tmp_path)
    write_files(made.project, {"Dockerfile": "FROM a", "code": "1", ".gitignore": "*.log", "web/Dockerfile": "FROM b"})
    return made


@pytest.mark.parametrize(
    ("context", "file", "matters"),
    [(".", "code", True), (".", "new ç", True), (".", "a.log", False), (".", "inventories/prod/a", False), ("web", "code", False), ("web", "web/a", True)],
)
def test_which_files_make_a_build_dirty(machine, context, file, matters):
    machine.commit(machine.project)
    before = revision_of(Build(context), str(machine.project))
    assert before.tag == machine.succeed("git", "rev-parse", "HEAD")[:12]
    write_files(machine.project, {file: "2"})
    after = revision_of(Build(context), str(machine.project))
    assert (after.content != before.content, after.tag.startswith(f"{before.tag}-dirty-")) == (matters, matters)


def test_only_changed_files_are_built_again_also_without_git(machine, monkeypatch):
    monkeypatch.setattr(images_fetch, "digest_of", lambda *_: "sha256:" + "a" * 64)
    builds = {"app-a": Build("."), "app-b": Build("web")}

    def lock(only=""):
        places = str(machine.project / "inventories/prod"), str(machine.project)
        return images_fetch.lock(*places, images.sources_of(builds), images.Destination("192.0.2.1:5000"), Access(), builds=builds, only=only)

    assert lock("app-a")["images"]["app-b"].startswith("192.0.2.1:5000/app-b:dirty-")
    assert not lock()["changed"]
    write_files(machine.project, {"web/a": "2"})
    assert [lock("app-b")["resolved"], lock()["resolved"]] == [["app-b"], ["app-a"]]


@pytest.mark.parametrize(
    ("given", "problems"),
    [
        ({"build": ".", "image": Built("a")}, []),
        ({"build": {"target": "web", "args": {"A": "1"}}, "image": Built("a")}, []),
        ({"build": "."}, [("build", "APP_NOT_BUILT")]),
        ({"build": ".", "image": "a"}, [("build", "APP_VALUE")]),
        ({"build": {"contex": "."}}, [("build.contex", "APP_VALUE")]),
        ({}, [("image", "APP_VALUE")]),
    ],
)
def test_an_entry_has_build_or_image(given, problems):
    assert [(each.key, each.code) for each in spec.parse("shop", {"hosts": "app", **given})[1]] == problems


def test_the_locked_build_and_three_others_stay(tmp_path):
    names = [f"app-a-{number:016}" for number in range(6)] + [f"app-a-b-{0:016}"]
    for age, name in enumerate(names):
        (tmp_path / images.STORE / name).mkdir(parents=True)
        os.utime(tmp_path / images.STORE / name, (age, age))
    entry = {"digest": "sha256:" + "0" * 64}
    images_fetch.remove_old_builds(str(tmp_path), {"app-a": entry, "app-a-b": entry})
    assert sorted(os.listdir(tmp_path / images.STORE)) == [names[0], *names[3:]]
    images_fetch.remove_old_builds(str(tmp_path), {"app-a-b": entry})
    assert os.listdir(tmp_path / images.STORE) == names[-1:]


@pytest.mark.parametrize(
    ("given", "keys"),
    [
        ({"secrets": {"npm": "s3cr3t"}}, []),
        ({"secrets": "s3cr3t"}, ["build.secrets"]),
        ({"secrets": {"a,src=s3cr3t": "x"}}, ["build.secrets"]),
        ({"secrets": {"npm": ["s3cr3t"]}}, ["build.secrets.npm"]),
        ({"secrets": {"npm": "s3cr3t\0"}}, ["build.secrets.npm"]),
        ({"secrets": {"npm": None}}, ["build.secrets.npm"]),
        ({"secret": {"npm": "s3cr3t"}}, ["build.secret"]),
        ({"args": {"secrets": {"npm": "s3cr3t"}}}, ["build.args.secrets"]),
        ([{"secrets": {"npm": "s3cr3t"}}], ["build"]),
    ],
)
def test_neither_the_settings_nor_an_error_have_a_secret_of_the_build(given, keys):
    app, problems = spec.parse("shop", {"hosts": "app", "build": given, "image": Built("a")})
    assert [each.key for each in problems] == keys
    assert "s3cr3t" not in repr([app, problems])


def test_a_build_has_the_inputs_that_released_lock_files_have_hashed():
    build = Build(".", secrets={"npm": "s3cr3t"})
    assert build.inputs() == {"context": ".", "dockerfile": "Dockerfile", "target": "", "args": {}}
    assert "s3cr3t" not in repr(build)
