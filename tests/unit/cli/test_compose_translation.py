# SPDX-License-Identifier: GPL-3.0-or-later
"""Compose files and .env files, as entries and notes."""

import json
import shutil
import subprocess

import pytest
from plays import REPOSITORY

from corrente.compose import accounting, reader, report, translation
from corrente.compose.model import Choices, Target
from corrente.errors import Failure
from corrente.variables import looks_secret
from corrente.yaml_splice import value_at

FILES = REPOSITORY / "tests/standins/compose_files"


def translated(directory, **choices):
    stack = reader.read(directory / "compose.yaml", None, {})
    return translation.translate(stack, Target(directory, "app", ["postgresql"], ["app"]), Choices(**choices))


def write(directory, **services):
    (directory / "compose.yaml").write_text(json.dumps({"services": services}))


@pytest.mark.parametrize(
    ("file", "keys", "value"),
    [
        ("owner", "backend.env.MINIO_ENDPOINT", "${s3.endpoint}"),
        ("owner", "backend.env.MINIO_SECRET_KEY", "${s3.secret_key}"),
        ("owner", "backend.health", "/health"),
        ("owner", "backend.volumes", {"data": "/data"}),
        ("owner", "backend.uses.s3.access", "all"),
        ("owner", "frontend.env.REACT_APP_API_URL", "https://backend.{{ platform_domain }}"),
        ("owner", "frontend.build.args", {"REACT_APP_API_URL": "https://backend.{{ platform_domain }}"}),
        ("owner", "frontend.routes", ["/"]),
        ("anchors", "web.build", {"context": ".", "args": {"PYTHON": "3.12"}}),
        ("anchors", "web.command", ["sh", "-c", "gunicorn books.wsgi --workers $WORKERS"]),
        ("anchors", "web.before_deploy", ["python", "manage.py", "migrate"]),
        ("anchors", "web.env.GREETING", "{{ name }} pays $${price}"),
        ("anchors", "web.secrets", {"SECRET_KEY": "hush-{{ $x }}"}),
        ("anchors", "worker.uses", {"postgresql": {"database": "books", "extensions": ["vector"]}, "redis": {"database": "web"}}),
        ("anchors", "worker.volumes", {"media": {"path": "/media", "from": "web"}}),
        ("anchors", "worker.stop_seconds", 90),
        ("anchors", "worker.order", 1),
        ("long", "app-app.env", {"MONGO_URL": "${mongodb.url}", "RENDER_URL": "http://pdf:9000/render"}),
        ("long", "app-app.routes", [{"host": "notes.example.org", "path": "/"}]),
        ("long", "app-app.secret_files", {"session.key": "hush-session\n"}),
        ("long", "app-app.memory_mib", 256),
        ("long", "pdf.port", 9000),
        ("long", "pdf.routes", None),
        ("lists", "catalog-api.port", 8080),
        ("lists", "catalog-api.env.COUNTRY", "NO"),
        ("lists", "indexer.env.COUNTRY", "BR"),
        ("lists", "indexer.secrets", {"SMTP_PASSWORD": "hush\nsmtp"}),
        ("lists", "indexer.uses", {"postgresql": {"database": "catalog"}, "neo4j": {"graph": "shared"}}),
    ],
)
def test_entries(tmp_path, file, keys, value):
    # Outside Git, where the passwords are not known to others.
    entries = {service.app: service.entry for service in translated(shutil.copytree(FILES / file, tmp_path / file)).apps}
    assert value_at(entries, keys.split(".")) == value


@pytest.mark.parametrize(
    ("file", "parts"),
    [
        ("owner", ["ARG REACT_APP_API_URL", "Add the group minio", "no variable of an application has its address", "healthcheck.interval"]),
        ("anchors", ["PIP_TOKEN", "after ? in DATABASE_URL", "below /code is now lost"]),
        ("long", ["8125/udp", "shm_size", "deploy.resources.reservations.memory", "local.env", "Replaced by the edge"]),
        ("lists", ["its port 22", "FROM_THE_SHELL", "--profile debug", "A word of command"]),
    ],
)
def test_nothing_is_dropped_silently(file, parts):
    given, stack = reader.read(FILES / file / "compose.yaml", None, {}), translated(FILES / file)
    notes = report.for_file(stack, accounting.account(given, stack), file)
    assert [part for part in parts if part not in notes] == []
    assert "hush" not in notes


@pytest.mark.parametrize(
    ("given", "last"),
    [
        ("URL=jdbc:postgresql://db/a", "${postgresql.jdbc_url}"),
        (
            "URL=postgresql+asyncpg://u:p@ss@db/a",
            "postgresql+asyncpg://${postgresql.username}:${postgresql.password}@${postgresql.host}:${postgresql.port}/${postgresql.database}",
        ),
        ("PGHOST=db PGDATABASE=a", "${postgresql.database}"),
        ("PG_HOST=db PG_DBNAME=a", "${postgresql.database}"),
        ("DBHOST=db DBNAME=a", "${postgresql.database}"),
        ("DATABASE_URL=postgres://db DB_PASS=same", "${postgresql.password}"),
        ("DB_HOST=db ADMIN_PASSWORD=same", "same"),
        ("DB_HOST=db DB_PASSWORD=/run/secrets/db", "/run/secrets/db"),
        ("DB_HOST=db POSTGRES_HOST=db.example.org POSTGRES_USER=u", "u"),
        ("HOST=db PORT=80", "80"),
        ("SESSION_STORE=db", "db"),
        ("A=postgres://db/a B=postgres://db/b", "postgres://db/b"),
    ],
)
def test_only_variables_of_a_replaced_service_are_rewritten(tmp_path, given, last):
    write(tmp_path, web={"image": "x", "environment": given.split()}, db={"image": "postgres", "environment": ["POSTGRES_PASSWORD=same"]})
    entry = translated(tmp_path, to_platform=["db"]).apps[0].entry
    assert (entry["env"] | entry.get("secrets", {}))[given.split()[-1].partition("=")[0]] == last


ENV_FILE = """\
A=a
EMPTY=
export SPACED = b c # comment
HASH=b#c
SINGLE='$A\\n\\'' # comment
DOUBLE="$A\\n\\$A\\"\\\\"
LINES="one
two"
COLON: ${A}b
"""
INTERPOLATED = {
    "$A-${A}$$A $ $1": "a-a$A $ $1",
    "${EMPTY:-d}|${EMPTY-d}|${NONE-d}|$NONE": "d||d|",
    "${A:+x}|${EMPTY:+x}|${EMPTY+x}|${NONE+x}": "x||x|",
    "${NONE:-${NONE:-$A}}|${EMPTY?}": "a|",
    '${NONE:-{"a": 1}}': '{"a": 1}',
    "$SPACED|$HASH|$LINES|$COLON": "b c|b#c|one\ntwo|ab",
    "$SINGLE": "$A\\n'",
    "$DOUBLE": 'a\n$A"\\',
}


@pytest.mark.parametrize(("encoding", "newline"), [("utf-8", "\n"), ("utf-8-sig", "\r\n"), ("utf-16", "\r\n")])
def test_interpolation(tmp_path, encoding, newline):
    (tmp_path / ".env").write_text(ENV_FILE, encoding, newline=newline)
    write(tmp_path, web={"image": "x", "command": list(INTERPOLATED)})
    assert translated(tmp_path).apps[0].entry["command"] == list(INTERPOLATED.values())


@pytest.mark.skipif(not shutil.which("docker-compose"), reason="needs the program docker-compose")
def test_compose_interpolates_alike(tmp_path):
    (tmp_path / ".env").write_text(ENV_FILE)
    write(tmp_path, web={"image": "x", "command": list(INTERPOLATED)})
    shown = subprocess.check_output([shutil.which("docker-compose"), "config", "--format=json"], cwd=tmp_path, env={}, text=True)
    assert json.loads(shown.replace("$$", "$"))["services"]["web"]["command"] == list(INTERPOLATED.values())


@pytest.mark.parametrize(
    ("keys", "message"),
    [
        ("command: 'hush", "not valid YAML in line"),
        ("image: y", "a key twice"),
        ("command: '${hush'", "services.web.command has a"),
        ("command: '${A:?hush}'", "needs the variable A"),
        ("environment: {A: [hush]}", "a list or a dictionary as the value of A"),
        ("ports: [{published: 80}]", "ports"),
        ("ports: [99999]", "cannot be imported: port"),
        ("mem_limit: much", "limits"),
        ("extends: web", "extends it"),
        ("extends: {file: a.yml, service: a}", "Merge the files"),
        ("env_file: none.env", "none.env cannot be read"),
        ("env_file: bad.env", "Line 2 of bad.env"),
    ],
)
def test_bad_files_are_refused_without_their_values(tmp_path, keys, message):
    (tmp_path / "bad.env").write_text('A=1\nB="hush\n')
    (tmp_path / "compose.yaml").write_text(f"services:\n  web:\n    image: x\n    {keys}\n")
    with pytest.raises(Failure, match=message) as refused:
        translated(tmp_path)
    assert "hush" not in refused.value.message.replace(str(tmp_path), "")


def test_what_looks_secret():
    secret = ["API_KEY=a", "smtp_pass=1", "U=amqp://u:p@h", "C=Host=h;Password=p", "STRIPE=sk_a1b2c3d4e5f6g7h8i9j0k"]
    plain = ["KEYCLOAK_REALM=a", "TOKEN_TTL=5", "PASSWORD_FILE=/a", "USE_AUTH=true", "URL=https://example.org/a"]
    secret += ["RABBITMQ_ERLANG_COOKIE=a", "RELEASE_COOKIE=a", "VPN_PSK=a", "WEBHOOK_URL=https://example.org/a"]
    secret += ["AUTH_URL=https://example.org/?key=a", "MAX_SECRET=hush", "TOKEN_URL=https://u:p@example.org"]
    plain += ["NEXTAUTH_URL=http://localhost:80", "WEBHOOK_URL=https://example.org/", "COOKIE_NAME=a", "MAX_TOKENS=400"]
    plain += ["TOKEN_EXPIRES_IN=7d", "AUTH_PROVIDER=local", "CACHE_BYPASS=admin"]
    assert [line for line in secret + plain if looks_secret(*line.split("=", 1))] == secret
