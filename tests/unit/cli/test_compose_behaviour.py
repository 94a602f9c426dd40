# SPDX-License-Identifier: GPL-3.0-or-later
"""What would behave otherwise behind the platform is translated, or has a note that tells what was done."""

import re

import pytest
from plays import write_files

from corrente import dotenv
from corrente.compose import reader, stores, translation
from corrente.compose.model import Choices, Target
from corrente.errors import Failure
from corrente.yaml_splice import value_at
from corrente.yaml_tree import Template

DOMAIN = "{{ platform_domain }}"
FILES = {
    "settings/books.ini": "uploads = /etc/books/uploads",
    "sites/plain.conf": "server { listen 80; }\n# listen 443 ssl;",
    "tls/site.conf": "server { listen 80; return 301 https://$host$request_uri; }",
    "tls/Dockerfile": "FROM nginx\nCOPY site.conf /etc/nginx/conf.d/",
    "scheme.conf": "proxy_set_header X-Forwarded-Proto $scheme;",
    "data/public/a.txt": "a",
    "next/Dockerfile": "FROM node\nRUN npm run build",
    "next/api.js": "fetch('http://localhost:4000/items')",
    "vite/Dockerfile": "FROM node AS build\nARG VITE_API\nARG VITE_HELP=http://localhost:81\nFROM nginx",
    "python/Dockerfile": "FROM python",
    "simple": "{\n\temail a@example.org\n}\n{$SITE:a.example.org}, b.example.org {\n\treverse_proxy web:81 # it\n}\n",
    "more": "a.example.org {\n\tbasic_auth {\n\t\tann hash\n\t}\n\treverse_proxy web:81\n}\n",
    "plain": "http://a.example.org, :80 {\n\treverse_proxy web:81\n}\n",
    "a.env": "REGION=   # empty for none\nCOLOUR=#fff\n",
}
API = "api: {image: x, ports: ['4000:4000']}"
REDIS = "store: {image: redis}"


def imported(folder, text, at_root="", **choices):
    """The entries, and all notes."""
    write_files(folder, {**FILES, "compose.yaml": text})
    target = Target(folder, "app", stores.KINDS, ["app"], at_root)
    stack = translation.translate(reader.read(folder / "compose.yaml", None, {}), target, Choices(**choices))
    notes = [f"{service.name}: {note}" for service in stack.services for note in (*service.notes, service.reason)]
    return {service.app: service.entry for service in stack.apps}, "\n".join([*notes, *stack.notes])


def services(*lines):
    return "services:\n" + "".join(f"  {line}\n" for line in lines)


def caddy(file):
    return f"proxy: {{image: caddy, ports: ['80:80'], volumes: ['./{file}:/etc/caddy/Caddyfile']}}", "web: {image: x}"


def routed(name, rule):
    labels = f"traefik.http.routers.a.rule: '{rule}', traefik.http.services.a.loadbalancer.server.port: 81"
    return f"{name}: {{image: x, labels: {{{labels}}}}}"


@pytest.mark.parametrize(
    ("name", "value", "new"),
    [
        ("NEXTAUTH_URL", "http://localhost:8080", f"https://{DOMAIN}"),
        ("BACKEND", "ws://127.0.0.1:4000/live?a=1", f"wss://api.{DOMAIN}/live?a=1"),
        ("CORS_ORIGINS", "http://localhost:8080,http://localhost:4000", f"https://{DOMAIN},https://api.{DOMAIN}"),
        ("TRUSTED_ORIGINS", '["http://localhost:8080"]', f'["https://{DOMAIN}"]'),
        ("SITE_HOST", "localhost:8080", DOMAIN),
        ("APP_DOMAIN", "localhost", DOMAIN),
        ("ALLOWED_HOSTS", "localhost 127.0.0.1", f"localhost 127.0.0.1 {DOMAIN}"),
        ("ALLOWED_HOSTS", "example.org,localhost", f"example.org,localhost,{DOMAIN}"),
        ("ALLOWED_HOSTS", '["localhost"]', f'["localhost", "{DOMAIN}"]'),
        ("NEXTCLOUD_TRUSTED_DOMAINS", "localhost", DOMAIN),
    ],
)
def test_a_variable_gets_the_public_name(tmp_path, name, value, new):
    site = f"site: {{image: x, ports: ['8080:3000'], environment: {{{name}: '{value}'}}}}"
    entries, notes = imported(tmp_path, services(site, API))
    assert entries["site"]["env"][name] == new and isinstance(entries["site"]["env"][name], Template)
    assert re.search(f"site: {name} .* is now: {re.escape(new)}", notes) and "still" not in notes


@pytest.mark.parametrize(
    ("name", "value", "note"),
    [
        ("SEARCH", "localhost:9200", "still names this machine"),
        ("MAIL_HOST", "127.0.0.1", "still names this machine"),
        ("MODEL", "http://host.docker.internal:4000", "still names this machine"),
        ("PUBLIC_URL", "http://192.168.1.20:8080", "still names this machine"),
        ("INTERNAL_URL", "http://localhost:8080", "still names this machine"),
        ("CALLBACK", "http://localhost:8080/?token=hush", "still names this machine"),
        ("CALLBACK", "http://localhost:8080/{{ a }}", "still names this machine"),
        ("ALLOWED_HOSTS", "{{ a }},localhost", "is not changed"),
        ("ALLOWED_HOSTS", "*", None),
        ("HOST", "0.0.0.0", None),  # noqa: S104
        ("LISTEN", "127.0.0.1:3000", None),
        ("DOCS", "https://localhost.example.org/localhost", None),
    ],
)
def test_a_variable_that_stays_is_not_said_to_be_rewritten(tmp_path, name, value, note):
    site = f"site: {{image: x, ports: ['8080:3000'], environment: {{{name}: '{value}'}}}}"
    entries, notes = imported(tmp_path, services(site, API))
    written = (entries["site"].get("env") or entries["site"]["secrets"])[name]
    assert written == value and not isinstance(written, Template)
    assert (f"{name} {note}" in notes) if note else (f"site: {name}" not in notes)
    assert "is now" not in notes and "hush" not in notes


# The services, values of the entries, and a part of the notes. After a ! it is one that they do not have.
CASES = {
    "debugpy": (["a: {image: x, ports: ['8000:8000', '5678:5678']}"], {"a.tcp_ports": None}, "leads to its port 5678"),
    "n8n on debugpy's port": (["a: {image: n8nio/n8n, ports: ['5678:5678']}"], {"a.routes": ["/"]}, "!leads to its port"),
    "CouchDB": (["a: {image: couchdb, ports: ['5984:5984']}"], {"a.routes": None}, "everyone could use it"),
    "a secret in a health check": (
        [
            "a: {image: x, expose: [80], environment: [UP_TOKEN=hush],",
            "    healthcheck: {test: 'curl -f http://localhost/up?token=$$UP_TOKEN'}}",
        ],
        {"a.health": None},
        "The health check is left out",
    ),
    "a secret after =": (["a: {image: x, command: 'flower --basic_auth=ann:hush'}"], {}, "command looks secret"),
    "a secret after a colon": (["a: {image: x, environment: ['DB_PASSWORD:hush']}"], {}, "DB_PASSWORD has no value"),
    "own settings beside an address": (
        ["a: {image: x, environment: [JOBS_URL=redis://store, JOBS_NAME=mail, JOBS_SECRET_KEY=hush]}", REDIS],
        {"a.env.JOBS_NAME": "mail", "a.secrets": {"JOBS_SECRET_KEY": "hush"}},
        "!hush",
    ),
    "a migration in another directory": (
        [
            "web: {image: x, depends_on: {migrate: {condition: service_completed_successfully}}}",
            "migrate: {image: x, command: [up], working_dir: /db}",
        ],
        {"web.before_deploy": None, "migrate.once": True},
        "Add `WORKDIR /db`",
    ),
    "a writable directory of settings": (
        ["books: {image: x, volumes: ['./settings:/etc/books']}"],
        {"books.volumes": {"settings": "/etc/books"}},
        "are read-only `files` inside the volume",
    ),
    "the settings of nginx": (
        ["web: {image: nginx, volumes: ['./sites:/etc/nginx/conf.d']}"],
        {"web.volumes": None},
        "What is written below /etc/nginx/conf.d is lost",
    ),
    "a directory that another writes": (
        ["a: {image: x, volumes: ['./data:/data']}", "web: {image: nginx, volumes: ['./data:/usr/share/nginx/a:ro']}"],
        {"web.volumes.data.from": "a", "web.files": None},
        "!is left out",
    ),
    "a part of a directory that another writes": (
        ["a: {image: x, volumes: ['./data:/data']}", "web: {image: x, volumes: ['./data/public:/srv:ro']}"],
        {"web.volumes": None},
        "not what an application writes there",
    ),
    "allowed hosts behind a proxy": (
        [
            "a: {image: x, environment: ['ALLOWED_HOSTS=a,localhost']}",
            "web: {image: x, ports: ['80:80'], environment: [TO=http://a:81]}",
        ],
        {"a.env.ALLOWED_HOSTS": f"a,localhost,{DOMAIN}"},
        "lacked the site's name",
    ),
    "routes for localhost": (
        [routed("site", "Host(`${NAME:-localhost}`)"), routed("admin", "Host(`admin.localhost`)"), API],
        {
            "site.routes": [{"host": DOMAIN, "path": "/"}],
            "admin.routes": [{"host": f"admin.{DOMAIN}", "path": "/"}],
            "api.routes": [{"host": f"api.{DOMAIN}"}],
        },
        "in routes: admin.<domain>, api.<domain>.",
    ),
    "a variable with such a route": (
        [routed("admin", "Host(`admin.localhost`)"), "job: {image: x, environment: [LINK=http://admin.localhost/a]}"],
        {"job.env.LINK": f"https://admin.{DOMAIN}/a"},
        "LINK named this machine",
    ),
    "a route for a private name": ([routed("site", "Host(`shop.test`)")], {}, "shop.test. No route has the project's domain"),
    "a variable of the build": (
        ["site: {build: next, ports: ['80:80'], environment: [NEXT_PUBLIC_API=http://localhost:4000]}", API],
        {"site.build.args": {"NEXT_PUBLIC_API": f"https://api.{DOMAIN}"}},
        "Add `ARG NEXT_PUBLIC_API`",
    ),
    "one that an earlier stage declares": (
        ["site: {build: vite, environment: [VITE_API=/api]}"],
        {"site.build.args": {"VITE_API": "/api"}},
        "!Add `ARG",
    ),
    "one that looks secret": (
        ["site: {build: next, environment: [VITE_MAP_KEY=hush]}"],
        {"site.build": "next"},
        "The build needs VITE_MAP_KEY, which looks secret",
    ),
    "one that names a server of the platform": (
        [
            "site: {build: next, environment: [VITE_FILES=http://localhost:9000, MINIO_USER=a, MINIO_PASS=b]}",
            "minio: {image: minio/minio, ports: ['9000:9000']}",
        ],
        {"site.build": "next", "site.env.VITE_FILES": "${s3.public_url}"},
        "The build needs VITE_FILES, and cannot use the platform's values",
    ),
    "one that a backend gets too": (["a: {build: python, environment: [VITE_A=1]}"], {"a.build": "python"}, "!VITE_A"),
    "one of a finished image": (
        ["site: {image: x, environment: [VITE_API=http://localhost:4000]}", API],
        {},
        "VITE_API is usually read by the build",
    ),
    "a default in the Dockerfile": (["site: {build: vite}"], {}, "`ARG VITE_HELP` in the Dockerfile still names"),
    "an address in the code": (["site: {build: next}", API], {}, "localhost:4000 is not rewritten in api.js"),
    "an address in a command": (
        ["job: {image: x, command: poll http://localhost:4000}", API],
        {},
        "localhost:4000 is not rewritten in command",
    ),
    "a Caddy that only forwards": (
        caddy("simple"),
        {
            "proxy": None,
            "web.port": 81,
            "web.routes": [{"host": "a.example.org", "path": "/"}, {"host": "b.example.org", "path": "/"}],
        },
        "routes: a.example.org, b.example.org",
    ),
    "a Caddy with a login": (caddy("more"), {"web.routes": None}, "Caddyfile turns on its own HTTPS"),
    "a Caddy without TLS": (caddy("plain"), {"proxy.routes": ["/", {"host": "a.example.org", "path": "/"}]}, "!HTTPS"),
    "Caddy's command": (
        ["proxy: {image: caddy, ports: ['443:443'], command: caddy reverse-proxy --from a.example.org --to b:81}"],
        {},
        "a redirect to HTTPS becomes a loop",
    ),
    "a redirect that is built in": (["web: {build: tls, ports: ['80:80']}"], {}, "site.conf turns on its own HTTPS"),
    "TLS in a comment": (["web: {image: nginx, ports: ['80:80'], volumes: ['./sites:/etc/nginx/a']}"], {}, "!HTTPS"),
    "a port of HTTPS": (["web: {image: x, ports: ['80:80', '443:443']}"], {}, "leave it out with --skip web"),
    "a proxy's own scheme": (
        ["web: {image: nginx, ports: ['80:80'], volumes: ['./scheme.conf:/a.conf']}"],
        {},
        "/a.conf is mounted with `X-Forwarded-Proto $http_x_forwarded_proto`",
    ),
    "a service that only an image names": (
        [
            "front: {image: x, ports: ['80:80'], depends_on: [core]}",
            "core: {image: x, expose: [3000]}",
            "live: {image: x, expose: [6001]}",
            "apart: {image: x, networks: [other]}",
        ],
        {"front.uses": {"core": {}, "live": {}}, "core.uses": {"live": {}}, "apart.uses": None},
        "live: No service names it",
    ),
    "one without a known port": (["live: {image: x}"], {}, "`uses` of its callers"),
    "an image that may select a database of Redis": (
        ["a: {image: x, environment: [REDIS_HOST=store, REDIS_PORT=6379]}", REDIS],
        {"a.env.REDIS_HOST": "store", "a.uses": {"store": {}}},
        "a may select any database",
    ),
    "a build that may": (
        ["a: {build: python, environment: [REDIS_HOST=store]}", REDIS],
        {"store.stateful": True},
        "has no variable for ${redis.database}",
    ),
    "a variable for that database": (
        ["a: {image: x, environment: [REDIS_HOST=store, REDIS_DB=1]}", REDIS],
        {"store": None, "a.env.REDIS_DB": "${redis.database}"},
        "!selects",
    ),
    "a second database": (
        ["a: {image: x, environment: [REDIS_URL=redis://store, CELERY_RESULT_DB=2]}", REDIS],
        {"a.uses": {"store": {}}},
        "CELERY_RESULT_DB of a selects a database",
    ),
    "the cookie of a cluster": (
        ["broker: {image: rabbitmq, environment: [RABBITMQ_ERLANG_COOKIE=hush]}"],
        {"broker.secrets": {"RABBITMQ_ERLANG_COOKIE": "hush"}, "broker.env": None},
        "!hush",
    ),
    "a comment in place of a value": (
        ["a: {image: x, env_file: a.env}"],
        {"a.env": {"REGION": "", "COLOUR": "#fff"}},
        "REGION in a.env ends before its #",
    ),
    "limits of 0": (
        ["a: {image: x, deploy: {resources: {limits: {memory: '${A:-0}', cpus: 0.0}}}, mem_limit: 0b}"],
        {"a.memory_mib": None, "a.cpus": None},
        "!Not translated",
    ),
    "a health check that takes any status": (
        ["a: {image: x, expose: [80], healthcheck: {test: curl http://localhost/me}}"],
        {"a.health": None},
        "The health check is left out",
    ),
}


@pytest.mark.parametrize(("lines", "wanted", "note"), CASES.values(), ids=CASES)
def test_cases(tmp_path, lines, wanted, note):
    entries, notes = imported(tmp_path, services(*lines))
    assert {keys: value_at(entries, keys.split(".")) for keys in wanted} == wanted
    assert (note[1:] not in notes) if note.startswith("!") else (note in notes)


def test_the_files_of_a_writable_directory_still_reach_the_application(tmp_path):
    entries, _notes = imported(tmp_path, services(*CASES["a writable directory of settings"][0]))
    assert "settings/books.ini" in entries["books"]["files"]["/etc/books/books.ini"]


def test_a_route_for_localhost_leaves_the_domain_to_the_application_that_has_it(tmp_path):
    entries, _notes = imported(tmp_path, services(routed("site", "Host(`localhost`)")), at_root="shop")
    assert entries["site"]["routes"] == [{"host": f"site.{DOMAIN}", "path": "/"}]


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ("\tuser: hush", "Line 4 is indented with a tab"),
        ("    user: @hush", "Line 4 has a value that begins with the character @"),
        ("    user: hush\x1b", "Line 4 has the character U+001B"),
        ("    user: 'hush", "Line 4 opens a quote"),
        ("    user: hush: a", "Line 4 has a colon"),
        ("    user: *hush", "Line 4 has a * that names no anchor"),
        ('    user: "C:\\hush"', "Line 4 has a backslash"),
        ("    user:hush\n    init: true", "Line 4 is neither"),
        ("   user: hush", "Line 4 does not fit the lines before it"),
        ("    image: hush", "Remove the one in line 3"),
        ("    ports:\n      - 81:81\n      - 80-http", "line 6, has an item of ports that is no port"),
        ("    ports: [“80:80”]", "It has the character U+201C (left double quotation mark)"),
        ("    secrets: [phrase]", "line 4, uses the secret phrase, which the file's top-level `secrets` lacks"),
        ("    configs: [{source: site}]", "line 4, uses the config site, which the file's top-level `configs` lacks"),
        ("    environment:\n      - A: hush", "line 4, has an item of environment that is no text"),
        ("    command: echo 'hush", "line 4, has a quote in command that is not closed"),
        ("    cpus: 0,5", "line 4, has limits with a cpus that cannot be read"),
        ("    volumes: [{source: hush}]", "web, in line 4, cannot be read"),
        ("    user: ${A:?hush}", "needs the variable A, in line 4"),
        ("  other:", "other, in line 4, has no keys"),
    ],
)
def test_a_refusal_names_the_line_and_the_cause(tmp_path, line, message):
    with pytest.raises(Failure, match=re.escape(message)) as refused:
        imported(tmp_path, f"services:\n  web:\n    image: x\n{line}\n")
    assert "hush" not in refused.value.message.replace(str(tmp_path), "")


@pytest.mark.parametrize(
    ("line", "value", "drops_comment"),
    [("A= # b", "", True), ("A=b\t# c", "b", True), ("A=b # c", "b", False), ("A=#b", "#b", False)],
)
def test_a_comment_is_no_value(line, value, drops_comment):
    (found,) = dotenv.parse(line, ".env")
    assert (found.value, found.drops_comment) == (value, drops_comment)


@pytest.mark.parametrize(
    ("line", "cause"),
    [
        ('B="hush', 'its " is not closed at the end of a line'),
        ("B='hush' more", "it has text after the closing '"),
        ("B hush=1", "its name has a space"),
        ("B\u200b=hush", "its name has the character U+200B (zero width space)"),
        ("$B=hush", "its name has the character $"),
        ("=hush", "it has no name before ="),
        ("B=-----BEGIN hush", "it begins a key of several lines without quotes"),
    ],
)
def test_a_refusal_of_an_env_file_names_the_cause(line, cause):
    with pytest.raises(Failure, match=re.escape(f"Line 2 of .env cannot be read: {cause}.")) as refused:
        dotenv.parse(f"A=1\n{line}\n", ".env")
    assert "hush" not in refused.value.message
