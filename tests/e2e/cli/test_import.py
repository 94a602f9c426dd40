# SPDX-License-Identifier: GPL-3.0-or-later
"""What `import compose`, `secrets set` and `env import` write arrives on a host."""

import functools
import shlex

import pytest
import yaml

pytestmark = pytest.mark.long

COMPOSE = """\
services:
  web:
    build: .
    ports: ["80:8000"]
    environment:
      - DATABASE_URL=postgres://books:hush-db@db:5432/books
      - SECRET_KEY=${BOOKS_KEY:-hush-books}
    healthcheck:
      test: curl -f http://localhost:8000/admin/login/
    depends_on:
      db: {condition: service_started}
      migrate: {condition: service_completed_successfully}
  migrate:
    build: .
    command: python manage.py migrate --noinput
  db:
    image: postgres:17
    environment: {POSTGRES_USER: books, POSTGRES_PASSWORD: hush-db}
"""
VALUES = {"ODD": "hush {{ 1 }} ${A} ${postgresql.url} '\"\\ é\ntwo\n\n", "GREETING": "{{ a }} ${B} $C", "UMASK": "027", "API_TOKEN": "hush\n{% x"}
GET = """
import http.client, ssl, sys
connection = http.client.HTTPSConnection(sys.argv[1], context=ssl._create_unverified_context(), timeout=30)
connection.request("GET", "/admin/login/", headers={"Host": sys.argv[2], "User-Agent": "test", "Accept": "*/*"})
print(connection.getresponse().read().decode())
"""


@pytest.fixture(scope="module")
def staging(shop):
    corrente = functools.partial(shop.corrente, environment="staging")
    variables = shop.directory / "inventories/staging/group_vars/all"
    before = {variables / name: (variables / name).read_bytes() for name in ("apps.yml", "vault.yml")}
    file = shop.directory / "compose.yaml"
    try:
        corrente("secrets", "set", "ODD", "--app", "shop", given=VALUES["ODD"].encode())
        lines = "".join(f"{name}='{value}'\n" for name, value in VALUES.items() if name != "ODD")
        corrente("env", "import", "-", "--app", "shop", given=lines.encode())
        file.write_text(COMPOSE)
        corrente("import", "compose", str(file))
        file.unlink()
        done = corrente("deploy")
        assert b"hush" not in done.stdout + done.stderr + b"".join(path.read_bytes() for path in before)
        yield corrente
    finally:
        file.unlink(missing_ok=True)
        for path, content in before.items():
            path.write_bytes(content)
        corrente("deploy")


@pytest.mark.parametrize("name", VALUES)
def test_a_value_arrives_unchanged(staging, name):
    assert staging("run", "shop", "--", "printenv", name).stdout.decode() == VALUES[name] + "\n"


def test_the_imported_application_has_its_secret_and_its_database(staging):
    key, url = staging("run", "web", "--", "printenv", "SECRET_KEY", "DATABASE_URL").stdout.split()
    assert key == b"hush-books" and url.endswith(b"/books")
    assert b"[X] 0001_initial" in staging("run", "web", "--", "python", "manage.py", "showmigrations", "auth").stdout


def test_the_imported_application_answers_at_the_edge(shop, staging):
    inventory = shop.directory / "inventories/staging"
    ((host, entry),) = yaml.safe_load((inventory / "hosts.yml").read_text())["all"]["hosts"].items()
    domain = yaml.safe_load((inventory / "group_vars/all/main.yml").read_text())["platform_domain"]
    command = shlex.join(["python3", "-c", GET, entry["ansible_host"], f"web.{domain}"])
    assert "csrfmiddlewaretoken" in shop.ssh(command, host=host, environment="staging")
