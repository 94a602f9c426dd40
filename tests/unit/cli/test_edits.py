# SPDX-License-Identifier: GPL-3.0-or-later
"""Edits of the inventory keep all other bytes."""

import os
import pathlib
import subprocess
import sys

import pytest
import yaml

from corrente.yaml_splice import CannotEdit, Document
from corrente.yaml_tree import Template, tagged

ROOT = pathlib.Path(__file__).resolve().parents[3]
EDITS = [
    ("", "a.b", 1, "---\na:\n  b: 1\n"),
    ("---\n# é\n", "a", True, "---\n# é\na: true\n"),
    ("# é😀\n'a':   1  # c\nb: 027\n", "a", "1.10", "# é😀\n'a':   \"1.10\"  # c\nb: 027\n"),
    ("a:\n    b: 1 # c\n\n# d\ne:\n", "a.f.g", "no", 'a:\n    b: 1 # c\n    f:\n      g: "no"\n\n# d\ne:\n'),
    ("a:\n  b: !vault |\n    00\n\nc: 1", "a.d", "{{ x", 'a:\n  b: !vault |\n    00\n  d: !unsafe "{{ x"\n\nc: 1'),
    ("a: # c\nb: 1\n", "a.x", Template("{{ x }}"), 'a: # c\n  x: "{{ x }}"\nb: 1\n'),
    ("a: {}\n", "a.b", ["x", 1], "a:\n  b: [x, 1]\n"),
    ("a:\n- 1\n- 2\nb: 1\n", "a", [3], "a: [3]\nb: 1\n"),
    ("a: {b: 1}\n", "a.c.d", "x,y", 'a: {b: 1, c: {d: "x,y"}}\n'),
    ("a: {b: 1, c: 2}\n", "a.b", None, "a: {c: 2}\n"),
    ("a: {b: 1, c: 2}\n", "a.c", None, "a: {b: 1}\n"),
    ("a:\n  # c\n  b: 1\nd: 2\n", "a.b", None, "a: {}\n  # c\nd: 2\n"),
    ("a: 1\n", "b.c", None, "a: 1\n"),
    ("a: &x {n: 1}\nb: *x\n", "b.n", 2, "a: &x {n: 1}\nb: {<<: *x, n: 2}\n"),
    ("a: &x\n  n: 1 # c\nb: *x\n", "a.n", 2, "a:\n  <<: &x\n    n: 1 # c\n  n: 2\nb: *x\n"),
    ("a: &x 1\nb: *x\n", "a", 2, "a: 2\nb: 1\n"),
    ("a: &x {n: 1, m: 2}\nb: {<<: *x, n: 3}\n", "b.n", None, "a: &x {n: 1, m: 2}\nb: {<<: {m: 2}}\n"),
]
SHARED = """\
web: &web
  image: &image x:1
  env: &env
    A: |
      two
      lines
    B:
  secrets: {S: s, # one
    T: t}
worker:
  <<: [*web]
  image: *image
twin: *web
own:
  <<: &own {image: y, env: {A: a}}
  image: z
job: {<<: *own, env: *env}
"""


@pytest.mark.parametrize("newline", ["\n", "\r\n"])
@pytest.mark.parametrize(("before", "keys", "value", "after"), EDITS)
def test_other_bytes_stay(before, keys, value, after, newline):
    text = Document(before.replace("\n", newline)).changed(keys.split("."), None if value is None else tagged(value))
    assert text == after.replace("\n", newline if before else "\n")


@pytest.mark.parametrize("value", [None, "a\n\x85 \"b' #\x1b", {"k": [1]}])
@pytest.mark.parametrize("app", yaml.safe_load(SHARED))
def test_no_other_entry_changes_through_an_anchor(app, value):
    for keys in ([], ["image"], ["new"], ["env"], ["env", "A"], ["env", "B"], ["env", "C"], ["secrets", "T"]):
        found = yaml.safe_load(Document(SHARED).changed([app, *keys], value and tagged(value)))
        assert found | {app: 0} == yaml.safe_load(SHARED) | {app: 0}
        for key in [app, *keys]:
            found = (found or {}).get(key)
        assert found == value


@pytest.mark.parametrize("text", ["a: '{{ b }}'", "a: [b]", "a: !unsafe {c: d}"])
def test_what_cannot_take_the_value_is_refused(text):
    with pytest.raises(CannotEdit):
        Document(text).changed(["a", "b"], tagged(Template("{{ x }}")))


SCRIPT = """
import pathlib, pytest
from corrente import installation, project
installation.prepare(pathlib.Path.cwd())
installation.load_ansible()
from corrente.edits import Entries, Failure, Inventory
for name in ("file", "hosts", "none", "null"):
    shop = project.Project(pathlib.Path.cwd(), name)
    entries = Entries(Inventory(shop))
    entries.set("shop", ["env", "A"], "{{ a }}")
    entries.save()
    print(entries.path.name, entries.written("shop", "image"), Inventory(shop).application("shop", "env")["env"]["A"])
    entries.restore()
with pytest.raises(Failure, match="is a template"):
    Entries(Inventory(project.Project(pathlib.Path.cwd(), "template")))
"""


def test_the_file_that_defines_the_entries_is_saved_and_restored(tmp_path):
    files = {f"{name}/hosts.yml": "all:\n  hosts: {one: {}}\n" for name in ("file", "hosts", "none", "null", "template")}
    files["hosts/hosts.yml"] += "  vars: {platform_apps: {shop: {image: b}}}\n"
    files["file/group_vars/all/own.yml"] = "\ufeffplatform_apps:\r\n  shop: {image: '{{ a }}'}\r\n"
    files["null/group_vars/all/z.yml"] = "platform_apps:\n"
    files["template/group_vars/all.yml"] = "platform_apps: '{{ {} }}'\n"
    paths = {tmp_path / "inventories" / name: text.encode() for name, text in files.items()}
    for path, content in paths.items():
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_bytes(content)
        path.chmod(0o640)
    variables = {**os.environ, "PYTHONPATH": str(ROOT / "cli")}
    done = subprocess.run([sys.executable, "-c", SCRIPT], cwd=tmp_path, env=variables, capture_output=True, text=True, check=False)
    assert done.returncode == 0, done.stderr
    assert done.stdout.splitlines() == ["own.yml {{ a }} {{ a }}", "hosts.yml b {{ a }}", "apps.yml None {{ a }}", "z.yml None {{ a }}"]
    assert {path: path.read_bytes() for path in tmp_path.rglob("*.yml")} == paths
    assert {path.stat().st_mode & 0o777 for path in paths} == {0o640}


@pytest.mark.parametrize(
    ("text", "name", "expected"),
    [
        ("apps:\r\n  web: # mine\r\n    port: 1\r\n", "shop", "apps:\r\n  shop: # mine\r\n    port: 1\r\n"),
        ("# é\napps: {'web': {a: web}, b: {}}\n", "shop", "# é\napps: {shop: {a: web}, b: {}}\n"),
        ("apps:\n  web: &web {}\n  b: *web\n", "no", 'apps:\n  "no": &web {}\n  b: *web\n'),
    ],
)
def test_only_the_key_is_renamed(text, name, expected):
    assert Document(text).renamed(["apps", "web"], name) == expected


def test_a_key_from_a_merge_is_not_renamed():
    with pytest.raises(CannotEdit):
        Document("all: &all {web: {}}\napps: {<<: *all}\n").renamed(["apps", "web"], "shop")
