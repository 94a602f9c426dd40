# SPDX-License-Identifier: GPL-3.0-or-later
"""From the text of an inventory's file to the files of a release."""

from __future__ import annotations

import pytest
import yaml
import yaml_texts
from ansible.parsing.dataloader import DataLoader
from ansible.parsing.vault import VaultLib, VaultSecret
from ansible.template import Templar

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import compose, image, spec
from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps.load import Inventory
from ansible_collections.novacorrente.platform.plugins.plugin_utils._base.written import origin_of

HEAD = "platform_apps:\n  shop:\n    image: shop:1\n    hosts: app\n"
SECRETS = [("platform", VaultSecret(b"password"))]


def load(path, text):
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    loader = DataLoader()
    loader.set_vault_secrets(SECRETS)
    variables = loader.load_from_file(str(path), trusted_as_template=True)
    return Inventory({**variables, "inventory_hostname": "a1"}, Templar(loader=loader, variables=variables))


def read(path, text):
    app, problems = spec.parse("shop", load(path, text).application("shop", spec.KEYS))
    assert problems == []
    return app


@pytest.mark.parametrize("seed", range(25))
def test_every_value_reaches_the_release_as_written(tmp_path, seed):
    text, variables, arguments = yaml_texts.entry(seed, 30, "serve")
    member = compose.Member(read(tmp_path / "apps.yml", HEAD + text), image.ImageConfig("shop@sha256:0", user="node"), "a1", "", "", {}, {}, "")
    files = compose.files_of(member)
    service = yaml.safe_load(files["release/compose.yml"])["services"]["app"]
    found = {name: value.replace("$$", "$") for name, value in service["environment"].items()}
    found.update({path.rpartition("/")[2]: content for path, content in files.items() if "/shared/env/" in path})
    assert (found, [word.replace("$$", "$") for word in service["command"][1:]]) == (variables, arguments)


@pytest.mark.parametrize("encrypted", [False, True])
def test_anchors_templates_and_a_vault_keep_the_text(tmp_path, encrypted):
    text = (
        "pin: 0123\ncommon: &common {VERSION: 1.10, COUNTRY: NO}\n"
        + HEAD
        + "    user: 1000:50\n    read_only: off\n    memory_mib: 0512\n    env: {<<: *common, SUM: '{{ 1 + 1 }}'}\n"
        + "    secrets: {PIN: '{{ pin }}'}\n    secret_files: '{{ common | combine({}) }}'\n"
    )
    app = read(tmp_path / "apps.yml", VaultLib(SECRETS).encrypt(text) if encrypted else text)
    assert (app["user"], app["read_only"], app["memory_mib"], app["secrets"]) == ("1000:50", False, 512, {"PIN": "0123"})
    assert app["env"] == {**app["secret_files"], "SUM": "2"} == {"VERSION": "1.10", "COUNTRY": "NO", "SUM": "2"}


@pytest.mark.parametrize(("name", "line"), [("shop.hosts", 4), ("shop.port", 2), ("shop.env.a.b", 6), ("shop.routes[1].host", 10), ("shop.routes[0]", 8)])
def test_a_part_of_a_variable_has_a_line(tmp_path, name, line):
    text = HEAD + "    env:\n      a.b: true\n    routes:\n      - /\n      - path: /\n        host: x\n"
    assert origin_of(load(tmp_path / "apps.yml", text).variables, f"platform_apps.{name}") == f"{tmp_path}/apps.yml:{line}"
