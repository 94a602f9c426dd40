# SPDX-License-Identifier: GPL-3.0-or-later
"""Which files a build gets from a checkout, with real Git."""

import os
import pathlib
import re

import pytest
import yaml
from hypothesis import given, settings
from hypothesis import strategies as st
from plays import REPOSITORY, write_files
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.build import Build
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.image import ImageError
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project import (
    build_sources,
    builders,
    images,
    images_fetch,
)
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.dockerfile import sources_of
from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.revision import revision_of

POINTER = f"version https://git-lfs.github.com/spec/v1\noid sha256:{'0' * 64}\nsize 48213\n"
LFS = {".gitattributes": "*.png filter=lfs -text\n", "pictures/logo.png": POINTER}
KEY = "-----BEGIN PRIVATE KEY-----\n" + "A" * 64


@pytest.fixture
def machine(tmp_path):
    return Machine(tmp_path)


def committed(machine, lines, files):
    write_files(machine.project, {"Dockerfile": f"FROM a\n{lines}\n", "code": "1", **files})
    machine.commit(machine.project)


def revision(machine, context="."):
    return revision_of(Build(context), str(machine.project))


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("FROM a\ncopy --chown=1:1 ./a /b/ /c/\nADD https://example.org/x /", ["a", "b"]),
        ('FROM a\nCOPY ["a b", \\\n  # why\n\n  "c", "/"]', ["a b", "c"]),
        ("# escape=`\nFROM a\nCOPY a `\n b /", ["a", "b"]),
        ("\ufeffFROM a\r\nCOPY a \\ \r\n b /\r\n", ["a", "b"]),
        ("ARG D=d\nFROM a\nARG D\nARG J=t/*.jar\nCOPY $D ${J} ${X:-x} $Y/y /", ["d", "t/*.jar", "x", "*/y"]),
        ("FROM a\nARG GIVEN=no\nENV E e\nCOPY $GIVEN $E /", ["yes", "e"]),
        ("FROM a\nCOPY <<END /a\nCOPY no /\nEND\nRUN --mount=type=bind,src=b,target=/b --mount=type=cache c", ["b"]),
        ("FROM a AS one\nCOPY a /\nFROM a AS dev\nCOPY .env /\nFROM b\nCOPY --from=one /x /\nCOPY . .", [".", "a"]),
        ("FROM a AS one\nCOPY a /\nFROM one AS target\nCOPY b /\nFROM a\nCOPY c /", ["b", "a"]),
    ],
)
def test_the_paths_that_a_dockerfile_reads(text, expected):
    assert sources_of(text, {"GIVEN": "yes"}, "target") == expected


@settings(derandomize=True, max_examples=300, deadline=None)
@given(st.lists(st.sampled_from([*"\n\\\"'[]$ #=", "FROM ", "COPY ", "ENV ", "ARG ", "a", "../", "<<a", "--from=0 "])))
def test_no_text_leads_out_of_the_context(pieces):
    assert not any(each.startswith(("/", "../")) for each in sources_of("".join(pieces), {}))


@pytest.mark.parametrize(
    ("lines", "file", "counts"),
    [
        ("COPY target/shop.jar /srv/", "target/shop.jar", True),
        ("ARG JAR=target/*.jar\nCOPY $JAR /", "target/shop.jar", True),
        ("COPY . .", "target/classes/V1.sql", True),
        ("COPY node_modules /a", "node_modules/a/b.js", True),
        ("COPY .env /", ".env", True),
        ("COPY target/shop.jar /srv/", "target/other.jar", False),
        ("COPY . .", "target/skipped", False),
        ("COPY . .", "node_modules/a/b.js", False),
        ("COPY . .", ".env", False),
    ],
)
def test_an_ignored_file_counts_if_it_gets_into_the_image(machine, lines, file, counts):
    ignored = {".gitignore": "target/\nnode_modules/\n.env\n", ".dockerignore": "target/skipped"}
    committed(machine, lines, {**ignored, file: "first build"})
    before = revision(machine)
    write_files(machine.project, {file: "second build"})
    assert (revision(machine).content != before.content) == counts


def test_a_build_leaves_out_private_files_that_git_ignores_and_names_them(machine, monkeypatch):
    private = dict.fromkeys([".env.production", "dump.sql", "web/.env", "out/prod.sql.gz", "config/master.key"], "a")
    private.update({"out/tls.pem": KEY, "out/copy.sql": "--\n-- PostgreSQL database dump", "out/db.sqlite3": "a"})
    kept = {".env.build": "a", ".env.example": "a", "out/V1.sql": "a", "out/ca.pem": "a", "vendor/a/test.key": KEY}
    ignore = ".env*\n/dump.sql\nout/\n*.key\nvendor/\n"
    versioned = {".gitignore": ignore, ".dockerignore": ".git\nDockerfile\n.*ignore", "schema.sql": "a", "web/a": "a"}
    committed(machine, "COPY .env.build /\nCOPY . .", {**private, **kept, **versioned})
    (machine.project / "link").symlink_to("code")
    sent, lines = {}, []

    def build(_destination, job, _layout, _show):
        root = pathlib.Path(job.context)
        sent.update({str(path.relative_to(root)): path.is_symlink() for path in root.rglob("*") if path.is_file()})
        raise ImageError("seen")

    monkeypatch.setattr(builders, "chosen", lambda _destination: None)
    monkeypatch.setattr(builders, "build", build)
    source = images_fetch.Source("app-a", "build:.", Build("."), show=lambda _work, line: lines.append(line))
    store = machine.project / "inventories/prod" / images.STORE
    with pytest.raises(ImageError, match="seen"):
        images_fetch.store_local(source, str(store), str(machine.project), images.Destination(), None)
    assert sent == {**dict.fromkeys([*kept, "code", "schema.sql", "web/a"], False), "link": True}
    assert set(re.search(r"Build warning: .*private: (.*)\. If", lines[-1])[1].split(", ")) == set(private)
    assert not os.listdir(store) and (machine.project / "dump.sql").exists()


@pytest.mark.parametrize("is_ignored", [False, True])
def test_private_files_stay_out_where_git_knows_no_file(machine, is_ignored):
    if is_ignored:
        committed(machine, "", {".gitignore": "shop/"})
    private = {".env": "a", "dump.sql": "a", "tls/server.pem": KEY}
    kept = {"Dockerfile": "FROM a\nCOPY named.key /\nCOPY . .", "named.key": KEY, "migration.sql": "a", "code": "1"}
    context = machine.project / "shop"
    write_files(context, {**private, **kept})
    known = build_sources.files_in(str(context))
    found = build_sources.checked(Build("shop"), str(context), str(context / "Dockerfile"), known)
    assert sorted(found.left_out) == sorted(private)


def test_a_pointer_of_lfs_is_refused_where_it_would_get_into_the_image(machine):
    committed(machine, "COPY pictures /srv/", {**LFS, "docs/large.png": POINTER, "pictures/sample.txt": POINTER})
    with pytest.raises(ImageError, match=r"not fetched pictures/logo\.png\. .*`git lfs pull`"):
        revision(machine)
    status, shown = machine.run("bash", REPOSITORY / "roles/init/files/ci", "build", IMAGE_NAME="a")
    assert status == 2 and "git lfs pull" in shown
    write_files(machine.project, {"pictures/logo.png": "a picture"})
    assert revision(machine).content


def test_a_submodule_that_is_empty_or_behind_is_refused(machine):
    theme, git = machine.home / "theme", ("git", "-c", "protocol.file.allow=always")
    for version in "12":
        write_files(theme, {"style.css": version, "Dockerfile": "FROM a"})
        machine.commit(theme)
    committed(machine, "COPY . .", {})
    machine.succeed(*git, "submodule", "add", theme, "theme")
    machine.commit(machine.project)
    whole = revision(machine)
    for words, context in (("-C theme checkout HEAD~", "."), ("submodule deinit --force theme", "theme")):
        machine.succeed(*git, *words.split())
        with pytest.raises(ImageError, match="empty or behind: theme") as refused:
            revision(machine, context)
    with pytest.raises(ImageError, match="empty or behind: theme"):
        revision(machine)
    assert "theme is empty" in machine.run("bash", REPOSITORY / "roles/init/files/ci", "build", IMAGE_NAME="a")[1]
    machine.succeed(*git, *re.search("`git (.*)`", str(refused.value))[1].split())
    assert revision(machine) == whole


def test_a_sparse_checkout_is_refused_if_it_lacks_what_is_copied(machine):
    committed(machine, "COPY web /srv/", {"web/a": "a", "docs/b": "b"})
    machine.succeed("git", "sparse-checkout", "set", "web")
    assert revision(machine).content
    machine.succeed("git", "sparse-checkout", "set", "docs")
    with pytest.raises(ImageError, match=r"lacks web/a\. Run `git sparse-checkout disable`"):
        revision(machine)


@pytest.mark.parametrize("name", ["deploy", "preview"])
def test_the_workflows_fetch_all_sources_before_a_build(name):
    workflow = yaml.safe_load((REPOSITORY / f"roles/init/files/workflows/{name}.yml").read_text())
    steps = workflow["jobs"]["build"]["steps"]
    last = [step["with"] for step in steps if "checkout" in step.get("uses", "")][-1]
    assert (last["lfs"], last["submodules"]) == (True, "recursive")
