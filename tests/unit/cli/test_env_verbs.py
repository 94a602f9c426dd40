# SPDX-License-Identifier: GPL-3.0-or-later
"""`env set`, `unset` and `import`, in a project as `init` writes it."""

import pytest
import yaml
from ansible.parsing.vault import VaultSecret
from click.testing import CliRunner
from new_projects import new_project
from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files
from corrente import main

APPS = """\
platform_apps:
  shop:  # ours
    image: shop:1
    hosts: app
    uses: [redis]
    env: {LEVEL: info, QUEUE: "${redis.url}"}
    secrets: {KEY: k}
  nightly: {extends: shop, schedule: "@daily"}
"""


@pytest.fixture(autouse=True)
def apps(tmp_path, monkeypatch):
    inventory = new_project(tmp_path, services="redis,mongodb")
    vault = files.new_vault({"vault_a": "a"}, b"password").decode()
    write_files(inventory, {"group_vars/all/apps.yml": APPS, files.VAULT_FILE: vault, "../../ansible.cfg": ""})
    monkeypatch.setattr("corrente.inventory.vault_secrets", lambda _needed: [("default", VaultSecret(b"password"))])
    monkeypatch.chdir(tmp_path)
    return inventory / "group_vars/all/apps.yml"


def corrente(words, status=0, given=None):
    done = CliRunner().invoke(main.corrente, words, input=given, standalone_mode=False)
    shown = done.output + (done.exception.message if done.exception else "")
    assert (done.exception.status if done.exception else 0) == status and "hush" not in shown, shown
    return shown


def entry(apps, name):
    return yaml.load(apps.read_text(), yaml.BaseLoader)["platform_apps"][name]


def test_set_and_unset_edit_only_their_variables(apps):
    shown = corrente("env set shop LEVEL=debug V=1.10 'T={{ a }} ${B}=c' 'U=redis://a:${redis.password}@redis' E=")
    expected = {"LEVEL": "debug", "V": "1.10", "T": "{{ a }} $${B}=c", "U": "redis://a:${redis.password}@redis"}
    assert entry(apps, "shop")["env"] == {**expected, "E": "", "QUEUE": "${redis.url}"}
    assert "!unsafe" in apps.read_text() and "Run `corrente deploy` to" in shown
    corrente("env unset V T U E --app shop")
    corrente("env set -a shop LEVEL=info")
    assert yaml.safe_load(apps.read_text()) == yaml.safe_load(APPS) and "# ours" in apps.read_text()


def test_an_entry_that_extends_another_gets_its_own_value(apps):
    assert "`corrente deploy nightly`" in corrente("env set nightly LEVEL=debug CACHE_KEY=v2 --plain")
    assert entry(apps, "nightly")["env"] == {"LEVEL": "debug", "CACHE_KEY": "v2"}
    assert entry(apps, "shop")["env"]["LEVEL"] == "info"


@pytest.mark.parametrize(
    ("words", "told"),
    [
        ("set A=1", "Name an application"),
        ("set shop A hush", "neither NAME=VALUE"),
        ("set shpo A=1", "shop, nightly"),
        ("set shop A=1 DB_SENHA=hush", "`corrente secrets set shop DB_SENHA`"),
        ("set shop URL=redis://a:hush@${redis.host}", "looks secret"),
        ("set nightly KEY=hush --plain", "is a secret of nightly"),
        ("set shop 'A B=1'", "cannot be in env"),
        ("set shop A=${mongodb.url}", "does not use"),
        ("unset shop LEVEL LEVLE", "It has: QUEUE"),
        ("unset shop KEY", "`corrente secrets unset shop KEY`"),
        ("unset nightly LEVEL", "takes LEVEL from shop"),
    ],
)
def test_a_refusal_changes_nothing(apps, words, told):
    assert told in corrente(f"env {words}", 1) and apps.read_text() == APPS


def test_an_import_encrypts_all_but_harmless_values(apps, tmp_path):
    text = "DB_SENHA=hush-71\nX=hush\nDB_HOST=$X\nLOG_LEVEL=info\nPORT=8000\nLABEL=Shop!\nQUEUE=hush\nKEY=true\n"
    write_files(tmp_path, {"in.env": text})
    corrente("env import nightly in.env --plain LABEL")
    (tmp_path / "in.env").unlink()
    assert entry(apps, "nightly")["env"] == {"LOG_LEVEL": "info", "PORT": "8000", "LABEL": "Shop!"}
    assert list(entry(apps, "nightly")["secrets"]) == ["DB_SENHA", "X", "DB_HOST", "KEY"]
    assert not any(b"hush" in path.read_bytes() for path in tmp_path.rglob("*") if path.is_file())


def test_an_import_says_how_to_set_what_it_leaves_out(apps, tmp_path):
    write_files(tmp_path, {"in.env": "MASTER_KEY=$(cat config/master.key)\nMAIL=$MAIL\nPORT=80\n"})
    shown = corrente("env import in.env --app shop", 3)
    assert "MASTER_KEY, MAIL." in shown and "`corrente secrets set shop MASTER_KEY`" in shown
    assert list(entry(apps, "shop")["secrets"]) == ["KEY"] and entry(apps, "shop")["env"]["PORT"] == "80"
    corrente("secrets set shop MASTER_KEY", given="hush")
    assert corrente("secrets list shop").split() == ["KEY", "MASTER_KEY"]
    corrente("secrets unset shop MASTER_KEY")
    assert list(entry(apps, "shop")["secrets"]) == ["KEY"]
