# SPDX-License-Identifier: GPL-3.0-or-later
"""What the importer checks in a file for development, and its account of each key and variable."""

import json
import random

import pytest
from plays import write_files
from projects import Machine

from corrente.compose import accounting, reader, report, stores, translation
from corrente.compose.accounting import CARRIED, DROPPED, REPLACED
from corrente.compose.model import Choices, Target
from corrente.yaml_splice import value_at

FILES = {
    "web/main.py": "1",
    "web/pages/a.html": "1",
    "web/queries/a.sql": "1",
    "web/Dockerfile": "FROM python\nCOPY . /app",
    "redis.conf": "maxmemory 1g",
}
MOUNTED = "web: {build: web, volumes: ['./web:/app']}"
PUBLIC = "web: {build: web, ports: ['80:80']}"


def translated(folder, text, files=()):
    write_files(folder, {**FILES, **dict(files), "compose.yaml": text})
    given = reader.read(folder / "compose.yaml", None, {})
    return given, translation.translate(given, Target(folder, "app", stores.KINDS, ["app"]), Choices())


def check(folder, lines, wanted, note, files=()):
    """Only the notes that need a person count. After a ! the ``note`` is one that they do not have."""
    _given, stack = translated(folder, "services:\n" + "".join(f"  {line}\n" for line in lines), files)
    entries, tasks = {service.app: service.entry for service in stack.apps}, "\n".join(report.tasks(stack))
    assert {keys: value_at(entries, keys.split(".")) for keys in wanted} == wanted
    assert (note[1:] not in tasks) if note.startswith("!") else (note in tasks)


@pytest.mark.parametrize(
    ("dockerfile", "note"),
    [
        ("COPY . /app", "has found nothing"),
        ("ENV HOME=/app\nWORKDIR $HOME\nCOPY --chown=1:1 . .", "has found nothing"),
        ('WORKDIR /app\nCOPY ["*.py", "./"]\nADD pages pages\nCOPY \\\n# it\n queries/ queries/', "has found nothing"),
        ("COPY . /src\nFROM python\nCOPY --from=0 /src /app", "has found nothing"),
        ("COPY . /src", "lacks the code: main.py, pages, queries, which Compose mounted at /app. Add `COPY . /app`"),
        ("COPY . /app\nFROM python", "lacks the code"),
        ("COPY main.py pages /app/", "Add `COPY pages /app/pages` and `COPY queries /app/queries` to web/Dockerfile"),
        ("COPY . /app\nVOLUME /app/pages", "hides the files that later releases have there, such as a.html"),
    ],
)
def test_the_copy_lines_tell_what_the_image_lacks(tmp_path, dockerfile, note):
    check(tmp_path, [MOUNTED], {"web.volumes": None}, note, {"web/Dockerfile": f"FROM python\n{dockerfile}\n"})


def database(variables, server):
    return [f"web: {{build: web, environment: [{variables}]}}", f"db: {server}"]


def redis(keys):
    return database("URL=redis://db", f"{{image: redis, {keys}}}")


# The services, values of the entries, a part of the notes, and further files.
CASES = {
    "ignored code": ([MOUNTED], {}, "lacks pages/a.html, which Compose mounted", {"web/.dockerignore": "pages"}),
    "code outside the context": (
        ["web: {build: docker, volumes: ['./web:/app']}"],
        {"web.volumes": None},
        "Set `context: .` and `dockerfile: docker/Dockerfile` in build",
        {"docker/Dockerfile": "FROM python"},
    ),
    "data beside the code": ([MOUNTED], {}, "names db.sqlite3, media.", {"web/.gitignore": "db.sqlite3\n/media/"}),
    "files that a volume lacks": (
        ["web: {build: web, volumes: ['./web/queries:/sql']}"],
        {"web.volumes": {"queries": "/sql"}},
        "remove the volume queries. Add `COPY queries /sql`",
    ),
    "a volume over code": (["web: {build: web, volumes: ['code:/app']}"], {}, "The volume at /app hides"),
    "a volume over what the build makes": (
        ["web: {build: web, volumes: ['static:/static']}"],
        {},
        "those of `collectstatic`",
        {"web/Dockerfile": "FROM python\nRUN ./manage.py collectstatic"},
    ),
    "a few scripts for a finished image": (["a: {image: x, volumes: ['./web:/a:ro']}"], {}, "has found nothing"),
    "an unknown tool": ([PUBLIC, "a: {image: b/c, ports: ['81:81', '82:82']}"], {"a.tcp_ports": None}, "stays private"),
    "one beside a finished image": (
        ["shop: {image: team/shop, ports: ['81:81']}", "a: {image: b/c, ports: ['82:82'], depends_on: [shop]}"],
        {"shop.routes": ["/"], "a.routes": None},
        "a: It stays private",
    ),
    "one with the team's settings": (
        [PUBLIC, "a: {build: a, ports: ['81:81']}"],
        {"a.routes": None},
        "a: It stays private",
        {"a/Dockerfile": "FROM grafana/grafana\nCOPY a.ini /etc/", "a/a.ini": "1"},
    ),
    "one in the team's image": (["a: {build: web, command: celery flower, ports: ['81:81']}"], {"a.routes": None}, ""),
    "a server's command": (redis("command: redis-server --maxmemory 1g"), {"db.stateful": True}, ""),
    "a server's file": (redis("volumes: ['./redis.conf:/redis.conf']"), {"db.stateful": True}, ""),
    "a server's variable": (redis("environment: [REDIS_ARGS=a]"), {"db.stateful": True}, ""),
    "usual settings": (redis("command: --appendonly yes, environment: [REDIS_PORT=6379, A=b]"), {"db": None}, ""),
    "the name of a database": (
        database("MONGODB_URL=mongodb://db, MONGODB_DB_NAME=Insights-2", "{image: mongo}"),
        {"web.uses.mongodb.database": "Insights-2", "web.env.MONGODB_DB_NAME": "${mongodb.database}"},
        "",
    ),
    "one without a prefix": (
        database("MONGO_URI=mongodb://db, DATABASE_NAME=insights", "{image: mongo}"),
        {"web.uses.mongodb.database": "insights"},
        "",
    ),
    "one in the code": (database("MONGO_URI=mongodb://db", "{image: mongo}"), {"db.stateful": True}, ""),
    "two names": (database("MONGO_URI=mongodb://db/a, MONGO_DB=b", "{image: mongo}"), {"db.stateful": True}, ""),
    "an upstream with the service's name": (
        ["web: {image: x}", "front: {image: nginx, volumes: ['./a.conf:/a.conf']}"],
        {"web.port": 8000, "web.ports": None},
        "",
        {"a.conf": "upstream web { server web:8000; }\nproxy_pass http://web;"},
    ),
    "an address in a page": (
        [PUBLIC, "api: {image: x, ports: ['3000:3000']}"],
        {},
        "localhost:3000 is not rewritten in a.html",
        {"web/a.html": "fetch('http://localhost:3000')"},
    ),
    "an unknown server": (database("A=http://db:8500", "{image: a/consul}"), {"db.strategy": "stop_first"}, "found nothing"),
    "SQL Server": (["db: {image: mcr.microsoft.com/mssql/server:2022}"], {"db.memory_mib": 2048}, ""),
    "a server that only one of two with the same code calls": (
        [*redis(""), "sql: {image: mysql}", "job: {build: web, depends_on: [sql]}"],
        {"web.uses": {"redis": {"database": "web"}}, "job.uses": {"sql": {}}},
        "found nothing",
    ),
    "a worker": (["a: {image: x, command: celery worker}"], {"a.strategy": None, "a.singleton": True}, "found nothing"),
    "one with a scheduler": (["a: {image: x, command: celery worker -B}"], {"a.singleton": True}, "!scheduler"),
    "a scheduler with a port": (
        ["a: {image: x, command: celery beat, ports: ['80:80']}"],
        {"a.strategy": "stop_first", "a.singleton": None},
        "found nothing",
    ),
    "private debugging": (["a: {image: x, environment: [DEBUG=1, SECRET_KEY=hush]}"], {}, "has found nothing"),
    "debugging that is off": (["a: {image: x, ports: ['80:80'], environment: [DEBUG=0]}"], {}, "has found nothing"),
    "debugging that a deployment refuses": (
        ["a: {image: x, command: flask run, ports: ['80:80'], environment: [FLASK_DEBUG=1]}"],
        {"a.accept_unsafe": None},
        "accept the risk with `accept_unsafe: [FLASK_DEBUG, command]`",
    ),
    "debugging in the code": ([PUBLIC], {}, "web/main.py turns on debugging", {"web/main.py": "DEBUG = True"}),
    "a server for development": (
        [PUBLIC],
        {},
        "It goes public with `nodemon`",
        {"web/Dockerfile": "FROM node\nCMD npm start", "web/package.json": '{"scripts": {"start": "nodemon a"}}'},
    ),
}


@pytest.mark.parametrize("case", CASES.values(), ids=CASES)
def test_cases(tmp_path, case):
    check(tmp_path, *case)


RANDOM = "q8Zr2LmX9vB4nT7kW1sYd3"


@pytest.mark.parametrize(
    ("value", "committed", "is_imported", "note"),
    [
        ("hush", ".env", False, "`corrente secrets set KEY --app a --app b`"),
        ("hush", ".env.example", False, "`corrente secrets set KEY --app a --app b`"),
        ("hush", ".env.production.example", False, "`corrente secrets set KEY --app a --app b`"),
        ("hush", "other", True, "found nothing"),
        ("change-me", "other", False, "`corrente secrets set KEY --app a --app b`"),
        (RANDOM, ".env", True, "Whoever can read .env in Git knows KEY"),
    ],
)
def test_a_key_that_can_be_guessed_is_not_imported(tmp_path, value, committed, is_imported, note):
    machine = Machine(tmp_path)
    write_files(machine.project, {".env.sample": "KEY=other", committed: f"KEY={value}"})
    machine.commit(machine.project)
    text = "services: {a: {image: x, environment: [KEY=$KEY]}, b: {image: x, env_file: .env}}"
    given, stack = translated(machine.project, text, {".env": f"KEY={value}"})
    assert [value in str(each.entry) for each in stack.apps] == [is_imported] * 2
    assert note in "".join(report.tasks(stack))
    assert (("a", "$KEY", DROPPED, "") in accounting.account(given, stack)) != is_imported


def test_a_private_database_keeps_its_password_and_the_site_does_not_share_it(tmp_path):
    server = "{image: mysql, environment: [MYSQL_PASSWORD=changeme]}"
    lines = database("DB_HOST=db, DB_PASSWORD=changeme, ADMIN_PASSWORD=changeme", server)
    wanted = {"web.secrets.DB_PASSWORD": "changeme", "db.secrets.MYSQL_PASSWORD": "changeme"}
    check(tmp_path, lines, wanted, "run `corrente secrets set ADMIN_PASSWORD --app web`.")


def test_the_notes_for_a_person_come_first_and_once(tmp_path):
    same = "{image: x, restart: always, shm_size: 1g}"
    shown = report.for_terminal(translated(tmp_path, f"services: {{a: {same}, b: {same}}}")[1])
    assert shown.startswith("Before you deploy:\n  1. a, b: Not translated: shm_size.\n\nServices:")
    assert "restart" not in shown


# A key with a value, and what an application's account says of it.
KEYS = [
    ("command", "serve", {"command": CARRIED}),
    ("user", "1000", {"user": CARRIED}),
    ("restart", "always", {"restart": REPLACED}),
    ("shm_size", "1g", {"shm_size": DROPPED}),
    ("working_dir", "/else", {"working_dir": DROPPED}),
    ("stop_grace_period", "5s", {"stop_grace_period": REPLACED}),
    ("healthcheck", {"test": ["NONE"], "retries": 2}, {"healthcheck.test": DROPPED, "healthcheck.retries": DROPPED}),
    ("deploy", {"replicas": 2, "mode": "global"}, {"deploy.replicas": REPLACED, "deploy.mode": DROPPED}),
    ("labels", ["team=a"], {"labels.team": DROPPED}),
    ("tmpfs", "/run", {"tmpfs /run": CARRIED}),
    ("ports", ["127.0.0.1::81", "53:53/udp"], {"ports 81": REPLACED, "ports 53/udp": DROPPED}),
    (
        "volumes",
        ["/data", "./web:/app", "./redis.conf:/a.conf:ro", "/var/run/docker.sock:/s"],
        {"volumes /data": CARRIED, "volumes /app": REPLACED, "volumes /a.conf": REPLACED, "volumes /s": DROPPED},
    ),
    ("env_file", "a.env", {"env_file": CARRIED, "$FROM_FILE": CARRIED}),
    (
        "environment",
        {"COLOUR": "$COLOUR", "API_KEY": "hush", "UNSET": None, "A.KEY": "hush"},
        {"environment": CARRIED, "$COLOUR": CARRIED, "$API_KEY": CARRIED, "$UNSET": DROPPED, "$A.KEY": DROPPED},
    ),
]
SOURCES = [
    ("image", "x", {"image": CARRIED}),
    ("build", "web", {"build.context": CARRIED}),
    ("build", {"context": "web", "args": ["A=1", "KEY=hush"]}, {"build.context": CARRIED, "build.args.A": CARRIED, "build.args.KEY": DROPPED}),
]


@pytest.mark.parametrize("seed", range(40))
def test_each_key_and_variable_of_a_generated_file_is_in_one_list(tmp_path, seed):
    chance, services, wanted = random.Random(seed), {}, {}  # noqa: S311
    for name in ("a", "b", "c", "off")[: chance.randint(1, 4)]:
        unknown = f"key_{chance.randrange(1000)}"
        chosen = [chance.choice(SOURCES), *chance.sample(KEYS, chance.randrange(len(KEYS))), (unknown, 1, {unknown: DROPPED})]
        chosen += [("profiles", ["tools"], {"profiles": DROPPED})] if name == "off" else []
        services[name] = {key: value for key, value, _fates in chosen}
        for _key, _value, fates in chosen:
            wanted.update({(name, item): DROPPED if name == "off" else fate for item, fate in fates.items()})
    files = {"a.env": "FROM_FILE=1", ".env": "COLOUR=red\nUNUSED=1"}
    given, stack = translated(tmp_path, json.dumps({"version": "3", "services": services}), files)
    is_used = any("environment" in keys for keys in services.values())
    wanted.update({("", "version"): DROPPED, ("", "services"): CARRIED, ("", "$UNUSED"): DROPPED})
    wanted["", "$COLOUR"] = CARRIED if is_used else DROPPED
    items = accounting.account(given, stack)
    assert sorted(((item.service, item.name), item.fate) for item in items) == sorted(wanted.items())
    text = report.for_file(stack, items, "compose.yaml")
    assert "hush" not in text and all(f"`{item.name}`" in text.partition(f"## {item.fate}")[2].partition("\n## ")[0] for item in items)
