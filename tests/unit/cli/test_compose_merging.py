# SPDX-License-Identifier: GPL-3.0-or-later
"""Several Compose files are merged as Compose merges them."""

import json
import random
import shutil
import subprocess

import pytest
from plays import write_files

from corrente.compose import reader, stores, translation
from corrente.compose.model import Choices, Target, mapping, target_of
from corrente.errors import Failure
from corrente.yaml_splice import value_at

BASE = """\
services:
  web:
    build: {context: ., target: dev, args: [A=1]}
    command: [serve, --slow]
    ports: ["8000:8000"]
    environment: [A=1, B=2]
    volumes: ["old:/data", "cache:/cache"]
  mail: {image: x}
"""


def read(folder, *texts):
    files = {f"{'more/' * bool(number)}{number}.yml": text for number, text in enumerate(texts)}
    write_files(folder, {**files, "Dockerfile": "FROM x", "a.env": "WORKERS=3"})
    first, *later = (folder / name for name in files)
    return reader.read(first, None, {}, later)


@pytest.mark.parametrize(
    ("overlay", "keys", "value"),
    [
        ("web: {environment: {B: 5, C: 6}}", "web.env", {"A": "1", "B": "5", "C": "6"}),
        ("web: {environment: {B: !reset null}}", "web.env", {"A": "1"}),
        ("web: {environment: !override [C=6]}", "web.env", {"C": "6"}),
        ("web: {env_file: a.env}", "web.env.WORKERS", "3"),
        ("web: {command: [serve]}", "web.command", ["serve"]),
        ("web: {ports: ['8000:8000', '81:81']}", "web.ports", [81]),
        ("web: {ports: !reset []}", "web.routes", None),
        ("web: {ports: !override ['80:81']}", "web.port", 81),
        ("web: {volumes: [{type: volume, source: new, target: /data/}]}", "web.volumes.old", None),
        ("web: {volumes: ['new:/data']}", "web.volumes", {"new": "/data", "cache": "/cache"}),
        ("web: {build: {target: prod}}", "web.build", {"context": ".", "target": "prod", "args": {"A": "1"}}),
        ("web: {build: !reset null, image: y}", "web.image", "y"),
        ("web: !override {image: y}", "web.command", None),
        ("mail: !reset null", "mail", None),
        ("mail: {profiles: [dev]}", "mail", None),
        ("a: {image: y, user: b, cpus: 2}, b: {extends: a, user: !reset null}", "b.user", None),
    ],
)
def test_a_later_file_changes_the_first(tmp_path, overlay, keys, value):
    given = read(tmp_path, BASE, f"services: {{{overlay}}}")
    stack = translation.translate(given, Target(tmp_path, "app", stores.KINDS, ["app"]), Choices())
    entries = {service.app: service.entry for service in stack.apps}
    assert "web" in entries and value_at(entries, keys.split(".")) == value


def test_a_later_file_needs_no_services(tmp_path):
    assert "a" in read(tmp_path, BASE, "secrets: {a: {file: a.env}}").sections["secrets"]
    with pytest.raises(Failure, match="has no services"):
        read(tmp_path, "secrets: {a: {file: a.env}}")


# Values of each key, in all its forms.
FORMS = {
    "environment": ["[A=1, B=2]", "{B: '3', C: '4'}", "[C=5]"],
    "labels": ["[a=1]", "{a: '2', b: '3'}"],
    "command": ["[a, b]", "[c]"],
    "cap_add": ["[CHOWN]", "[CHOWN, KILL]", "[SETUID]"],
    "volumes": ["['one:/a']", "['two:/a', 'one:/b:ro']", "[{type: volume, source: six, target: /b}]"],
    "user": ["ann", "bob"],
}


def generated(chance):
    lines = ["volumes: {one: {}, two: {}, six: {}}", "services:", "  web:", "    image: x"]
    for key in chance.sample(sorted(FORMS), 4):
        lines.append(f"    {key}: {chance.choice(['', '', '', '!override', '!reset'])} {chance.choice(FORMS[key])}")
    return "\n".join(lines)


def comparable(keys):
    sources = {target_of("volumes", each): each["source"] if isinstance(each, dict) else each.partition(":")[0] for each in keys.get("volumes") or ()}
    others = [mapping(keys.get("environment")), mapping(keys.get("labels")), set(keys.get("cap_add") or ())]
    return [sources, *others, keys.get("command"), keys.get("user")]


@pytest.mark.skipif(not shutil.which("docker-compose"), reason="needs the program docker-compose")
@pytest.mark.parametrize("seed", range(20))
def test_compose_merges_alike(tmp_path, seed):
    chance = random.Random(seed)  # noqa: S311
    (web,) = read(tmp_path, *(generated(chance) for _file in range(3))).services
    command = [shutil.which("docker-compose"), "--file=0.yml", "--file=more/1.yml", "--file=more/2.yml"]
    shown = subprocess.check_output([*command, "config", "--format=json"], cwd=tmp_path, env={}, text=True)
    assert comparable({**web.rest, "environment": web.environment}) == comparable(json.loads(shown)["services"]["web"])
