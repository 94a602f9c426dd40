# SPDX-License-Identifier: GPL-3.0-or-later
"""What a plan says about changed files."""

from __future__ import annotations

import copy

import pytest
import yaml

from ansible_collections.novacorrente.platform.plugins.module_utils._base.tree import TreeFile
from ansible_collections.novacorrente.platform.plugins.module_utils._release.changes import describe, describe_tree

OLD, NEW = "a" * 64, "b" * 64
COMPOSE = """# Managed by somebody
services:
  mongodb:
    image: {image}
    mem_limit: {memory}
    ports: ["192.0.2.1:80:80"]
    volumes:
      - ./config:/config:ro
{volume}    environment:
      SETTING: "{setting}"
      MONGODB_PASSWORD: {password}
"""


def compose(image=f"192.0.2.1:5000/mongodb@sha256:{OLD}", memory="512m", volume="", setting="one", password="hunter1"):
    return COMPOSE.format(image=image, memory=memory, volume=volume, setting=setting, password=password)


@pytest.mark.parametrize(
    ("path", "old", "new", "reasons"),
    [
        ("compose.yml", compose(), compose(image=f"192.0.2.1:5000/mongodb@sha256:{NEW}"), ["image mongodb aaaaaaaaaaaa -> bbbbbbbbbbbb"]),
        (
            "compose.yml",
            compose(image=f"r.example:5000/x/mongodb:8.0.3@sha256:{OLD}"),
            compose(image=f"r.example:5000/x/mongodb:8.0.4@sha256:{NEW}", memory="1g"),
            ["image mongodb 8.0.3 (aaaaaaaaaaaa) -> 8.0.4 (bbbbbbbbbbbb)", "compose.yml: mongodb.mem_limit 512m -> 1g"],
        ),
        ("compose.yml", compose(image="mongo:8.0.3"), compose(image="mongo:8.0.4"), ["image mongodb mongo:8.0.3 -> mongo:8.0.4"]),
        ("compose.yml", compose(), compose(volume="      - ./data:/data\n"), ["compose.yml: mongodb.volumes adds [./data:/data]"]),
        ("compose.yml", compose(volume="      - ./data:/data\n"), compose(), ["compose.yml: mongodb.volumes drops [./data:/data]"]),
        ("compose.yml", compose(), compose(setting="two"), ["compose.yml: mongodb.environment.SETTING one -> two"]),
        ("compose.yml", compose(), compose(password="hunter2"), ["compose.yml: mongodb.environment.MONGODB_PASSWORD changed"]),
        ("config/redis.conf", "maxmemory 256mb\nsave 1\n", "maxmemory 200mb\nsave 1\n", ["config/redis.conf: maxmemory 256mb -> 200mb"]),
        ("config/redis.conf", 'save ""\n', "save 60 1\n", ["config/redis.conf: save (empty) -> 60 1"]),
        ("config/redis.conf", "requirepass hunter1\n", "requirepass hunter2\n", ["config/redis.conf: requirepass changed"]),
        ("users.conf", "default on >hunter1\n", "default on >hunter2\n", ["users.conf: default changed"]),
        ("x.conf", "uri = mongodb://a:hunter1@h\n", "uri = mongodb://a:hunter2@h\n", ["x.conf: uri changed"]),
        ("x.yml", "login: {name: a, password: hunter1}\n", "login: {name: a, password: hunter2}\n", ["x.yml: login changed"]),
        ("x.yml", "a:\n- b: 1\n- b: 2\nc: 1\n", "a:\n- b: 1\n- b: 3\nc: 1\n", ["x.yml: a.b 2 -> 3"]),
        ("mongod.conf", "storage:\n  wiredTiger:\n    size: 1\n", "storage:\n  wiredTiger:\n    size: 2\n", ["mongod.conf: storage.wiredTiger.size 1 -> 2"]),
        ("x.conf", "a 1\nb 1\nc 1\nd 1\ne 1\n", "a 2\nb 2\nc 2\nd 2\ne 2\n", ["x.conf: a 1 -> 2, b 1 -> 2, c 1 -> 2, and 2 more"]),
        ("x.yml", "a:\n- 1\n- 2\nb: 1\n", "a:\n- 2\n- 1\nb: 2\n", ["x.yml: a in another order, b 1 -> 2"]),
        ("x.conf", "a 1\n# one\n", "a 1\n# two\n", ["x.conf: 2 lines"]),
        ("x.conf", "a 1\n", f"a {'2' * 60}\n", [f"x.conf: a 1 -> {'2' * 37}..."]),
        ("start.sh", "a 1\n", "a 2\n", ["start.sh: 2 lines"]),
        ("x.conf", "a 1\n", "a 2\n" * 20000, ["x.conf: 2 lines"]),
    ],
)
def test_reasons(path, old, new, reasons):
    found = describe(path, old.encode(), new.encode())
    assert "hunter" not in str(found)
    assert [change.full for change in found] == reasons


def test_a_tree_is_compared_file_by_file():
    before = [TreeFile("a.conf", b"x 1\n"), TreeFile("gone", b""), TreeFile("secrets/key", b"old", "0400", True), TreeFile("same", b"1")]
    after = [TreeFile("a.conf", b"x 2\n"), TreeFile("secrets/key", b"new", "0400", True), TreeFile("same", b"1"), TreeFile("come", b"")]
    assert list(map(str, describe_tree(before, after))) == ["a.conf: x 1 -> 2", "secrets/key: changed", "come: new", "gone: removed"]


def services(**own):
    """Two containers of an application and their proxy."""
    proxy = {"environment": {"PLATFORM_IMAGE": own.get("image", "")}}
    return yaml.safe_dump({"services": {"app": own, "app2": copy.deepcopy(own), "proxy": proxy}})


LABEL = "novacorrente.certificate"
WORDINGS = {
    "a tag": (
        ("compose.yml", services(image=f"r/a:1.4@sha256:{OLD}"), services(image=f"r/a:1.5@sha256:{NEW}")),
        "image app 1.4 (aaaaaaaaaaaa) -> 1.5 (bbbbbbbbbbbb)",
        {("image 1.4 -> 1.5", "inventory"), ("", "other")},
    ),
    "a variable": (
        ("compose.yml", services(environment={"A": "x", "B": "y"}), services(environment={"A": "z", "C": "w"})),
        "compose.yml: app.environment.A x -> z, app.environment.C set to w, app.environment.B removed (was y)",
        {("A x -> z, C set to w, B removed", "other")},
    ),
    "a list": (
        ("compose.yml", "app:\n  entrypoint:\n  - launch.sh\n", "app:\n  entrypoint:\n  - boot.sh\n  - '300'\n"),
        "compose.yml: app.entrypoint adds [boot.sh, 300] and drops [launch.sh]",
        {("entrypoint changed", "other")},
    ),
    "lines without a key": (
        ("waf.conf", 'SecRule token a\n"id:1"\n', 'SecRule token b\n"id:2"\n'),
        "waf.conf: SecRule changed, lines changed",
        {("waf.conf: SecRule changed, lines changed", "other")},
    ),
    "a certificate": (
        ("compose.yml", f"labels:\n  {LABEL}: 1f\n", f"labels:\n  {LABEL}: 9b\n"),
        f"compose.yml: labels.{LABEL} 1f -> 9b",
        {("another certificate", "certificate")},
    ),
    "a certificate and more": (
        ("compose.yml", f"labels:\n  {LABEL}: 1f\ncpus: 1\n", f"labels:\n  {LABEL}: 9b\ncpus: 2\n"),
        f"compose.yml: labels.{LABEL} 1f -> 9b, cpus 1 -> 2",
        {("another certificate, cpus 1 -> 2", "other")},
    ),
    "a secret": (
        ("secrets/shared/env/TOKEN", "hunter1", "hunter2"),
        "secrets/shared/env/TOKEN: changed",
        {("TOKEN: changed", "inventory")},
    ),
    "a file that follows": (("job.yml", "a: 1\n", "a: 2\n"), "job.yml: a 1 -> 2", {("", "other")}),
}


@pytest.mark.parametrize(("file", "full", "short"), WORDINGS.values(), ids=WORDINGS)
def test_a_change_has_two_wordings_and_a_kind(file, full, short):
    path, *texts = file
    found = describe_tree(*([TreeFile(path, text.encode(), secret="secrets" in path)] for text in texts))
    assert found[0].full == full
    assert {(change.short, change.kind) for change in found} == short


def release_with(plain, secret=()):
    """An application with two containers and two commands, which all have its variables."""
    text = services(environment={"HOME": "/tmp", **plain}).encode()
    files = [TreeFile(f"{name}.yml", text) for name in ("after_deploy", "before_deploy", "compose")]
    return files + [TreeFile(f"secrets/shared/env/{name}", b"hunter1", secret=True) for name in secret]


@pytest.mark.parametrize(
    ("before", "after", "short"),
    [
        (release_with({"LEVEL": "a"}), release_with({"LEVEL": "b"}), "LEVEL a -> b"),
        (release_with({}), release_with({"LEVEL": "b"}), "LEVEL set to b"),
        (release_with({}, ["DB_PASSWORD"]), release_with({"DB_PASSWORD": "x"}), "DB_PASSWORD: now a plain variable"),
        (release_with({}, ["SENHA"]), release_with({"SENHA": "hunter1"}), "SENHA: now a plain variable"),
        (release_with({"SENHA": "hunter1"}), release_with({}, ["SENHA"]), "SENHA: now a secret"),
        (release_with({}, ["SENHA"]), release_with({}), "SENHA: removed"),
    ],
)
def test_a_changed_variable_is_one_change(before, after, short):
    (change,) = describe_tree(before, after)
    assert change.short == short and "hunter" not in change.full
