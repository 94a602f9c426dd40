# SPDX-License-Identifier: GPL-3.0-or-later
"""`secrets` and `env import` with real Ansible Vault and SOPS files."""

import json
import re
import shutil
import subprocess
import sys

import pexpect
import pytest
from ansible.parsing.vault import VaultLib, VaultSecret
from plays import REPOSITORY
from projects import Machine

from ansible_collections.novacorrente.platform.plugins.plugin_utils._apps import references
from ansible_collections.novacorrente.platform.plugins.plugin_utils._secrets import files

pytestmark = pytest.mark.servers

CORRENTE = str(REPOSITORY / "tools/corrente")
ODD = "hush {{ 1 }} {% x ${A} ${platform.domain} $${platform.host} '\"\\ é😀\x7f\x85\r\n two\n\n"
APPS = """\
platform_apps:
  shop:  # ours
    image: shop:1
    hosts: all
    env: {ODD: old, SITE: "${platform.domain}"}
"""
READ = """
import json, pathlib
from corrente import installation, project
installation.prepare(pathlib.Path.cwd())
installation.load_ansible()
from corrente.inventory import Inventory
print(json.dumps(Inventory(project.Project(pathlib.Path.cwd(), "prod")).application("shop", "env", "secrets")))
"""


class Shop(Machine):
    def create(self, store):
        self.inventory = self.project / "inventories/prod"
        (self.inventory / "group_vars/all").mkdir(parents=True)
        (self.inventory / "group_vars/all/apps.yml").write_text(APPS)
        (self.inventory / "hosts.yml").write_text("all: {hosts: {one: {}}}\n")
        (self.home / "password").write_text("password")
        (self.project / "ansible.cfg").write_text(f"[defaults]\nvault_password_file = {self.home}/password\n")
        file, content = files.VAULT_FILE, files.new_vault({"redis_admin_password": "hush"}, b"password")
        if store == "singly":
            content = f"redis_admin_password: !vault {json.dumps(VaultLib().encrypt('hush', VaultSecret(b'password')).decode())}\n".encode()
        if store == "sops":
            if not shutil.which("sops"):
                pytest.skip("needs the program sops")
            key = self.succeed("age-keygen")
            self.environment.update(SOPS_AGE_KEY=re.findall(r"AGE-\S+", key)[0], ANSIBLE_VARS_ENABLED="host_group_vars,community.sops.sops")
            file, content = files.SOPS_FILE, files.new_sops({"redis_admin_password": "hush"}, re.findall(r"age1\w+", key)[0])
        (self.inventory / file).write_bytes(content)
        return self

    def texts(self):
        return "".join(path.read_text() for path in sorted(self.inventory.rglob("*.yml")))

    def corrente(self, words, given="", status=0):
        done = subprocess.run([CORRENTE, *words.split()], input=given.encode(), cwd=self.project, env=self.variables(), capture_output=True)
        shown = (done.stdout + done.stderr).decode()
        assert done.returncode == status, shown
        assert "hush" not in shown + self.texts()
        return shown

    def received(self):
        entry = json.loads(self.succeed(sys.executable, "-c", READ, PYTHONPATH=str(REPOSITORY / "cli")))
        found = {name: references.expand(text, references.OWN_VALUES) for name, text in entry["env"].items()}
        return found | {name: references.expand_known(text, references.OWN_VALUES) for name, text in entry["secrets"].items()}


@pytest.mark.rare
@pytest.mark.parametrize("store", ["singly", "sops"])
def test_values_arrive_unchanged(tmp_path, store):
    shop = Shop(tmp_path).create(store)
    assert "`corrente deploy shop`" in shop.corrente("secrets set ODD", ODD)
    secrets = {"A_KEY": "027", "B_KEY": "no", "C_KEY": "12:30", "D_KEY": "[1]", "E_KEY": "#jinja2:hush", "F_KEY": "hush\n\n", "G_KEY": '{"a": 1}'}
    values = {**secrets, "TEXT": "{{ a }} ${B} $${C}\n", "VERSION": "1.10", "EMPTY": ""}
    text = "".join(f"{name}='{value}'\n" for name, value in values.items()) + "SITE=localhost"
    shown = shop.corrente("env import - --plain TEXT", text)
    assert f"Encrypted, in secrets: {', '.join(secrets)}\n" in shown
    assert shop.received() == {**values, "ODD": ODD, "SITE": "{domain}"}
    shop.corrente("secrets unset ODD")
    listed = shop.corrente("secrets list")
    assert re.search("redis_admin_password +the platform\nvault_shop__A_KEY +shop\n", listed)
    assert "ODD" not in listed + shop.texts()


def test_the_prompt_hides_the_value_and_refusals_change_nothing(tmp_path):
    shop = Shop(tmp_path).create("whole")
    with pexpect.spawn(CORRENTE, ["secrets", "set", "TYPED"], cwd=shop.project, env=shop.variables(), encoding="utf-8", timeout=120) as child:
        for prompt in ("Value of TYPED: ", "confirmation: "):
            child.expect(prompt)
            assert "hush" not in child.before
            child.waitnoecho()
            child.sendline("hush")
        assert "hush" not in child.read()
    shop.corrente("secrets set PIPED --app shop", "hush\n")
    assert shop.received().items() >= {"TYPED": "hush", "PIPED": "hush"}.items()
    before = shop.texts()
    for words, given, message in [
        ("secrets set A=hush", "", "history"),
        ("secrets set A hush", "", "history"),
        ("secrets set A", "\n", "is empty"),
        ("secrets set redis_admin_password", "hush", "rotate_secrets=redis_admin_password"),
        ("secrets unset vault_shop__TYPED", "", "is used by shop"),
        ("env import -", "A_KEY=hush\nb.key=hush\n", "'b.key' cannot be in secrets"),
    ]:
        assert message in shop.corrente(words, given, status=1)
    assert shop.texts() == before


def test_an_env_file_is_read_as_compose_reads_it(tmp_path):
    shop = Shop(tmp_path).create("whole")
    lines = ["# configuração", "ADMIN_KEY=$$2b$$12", 'LABEL="US$$ 5"', "BOTH='$$'", "FROM_THE_SHELL", "2FA_LABEL=shop"]
    (shop.project / "app.env").write_text("\n".join(lines), "latin-1")
    shown = shop.corrente("env import app.env")
    assert "the lines: 5\n" in shown and "keep both): ADMIN_KEY, LABEL\n" in shown
    values = {"ADMIN_KEY": "$2b$12", "LABEL": "US$ 5", "BOTH": "$$", "2FA_LABEL": "shop"}
    assert shop.received() == {**values, "ODD": "old", "SITE": "{domain}"}
