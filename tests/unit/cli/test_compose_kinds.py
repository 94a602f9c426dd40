# SPDX-License-Identifier: GPL-3.0-or-later
"""What the importer takes each service for, and how the services reach each other afterwards."""

import pytest
import yaml
from plays import REPOSITORY, write_files

from corrente.compose import reader, report, stores, translation
from corrente.compose.model import Choices, Target
from corrente.errors import Failure
from corrente.yaml_splice import value_at

CASES = REPOSITORY / "tests/standins/compose_cases"
SITE = "site: {image: x, environment: [URL=postgres://a:b@db/a]}\n"
AT_THE_DOMAIN = [{"host": "{{ platform_domain }}", "path": "/"}]


def translated(directory, exposed=None, **choices):
    """The entries, and the notes with the name of their service."""
    target = Target(directory, "app", stores.KINDS, ["app"], "", [22], exposed, "shop.example.org")
    stack = translation.translate(reader.read(directory / "compose.yaml", None, {}), target, Choices(**choices))
    notes = "\n".join(f"{service.name}: {note}" for service in stack.services for note in service.notes)
    return {service.app: service.entry for service in stack.apps}, report.for_terminal(stack) + notes


def values(entries, wanted):
    return {keys: value_at(entries, keys.split(".")) for keys in wanted}


def written(folder, services):
    files = {
        "compose.yaml": yaml.safe_dump({"services": yaml.safe_load(services), "secrets": {"npm": {"file": "token"}}}),
        "site.conf": "upstream php { server app:8000; }\nfastcgi_pass php;\n# server db:1234;\n",
        "token": "hush",
        "sql/roles.sql": "CREATE ROLE a;",
        "code/Dockerfile": "FROM python AS base\nEXPOSE 7000\nFROM base\nCOPY . .",
        "code/main.py": "connect(host='cache', port=11212)",
        "more/Dockerfile": "FROM postgres:17\nRUN make install",
    }
    write_files(folder, files)
    return folder


EXPECTED = {
    "browser-url-of-private-store": (
        {"objects.routes": None},
        'objects needs `port` and `routes: [{host: "objects.{{ platform_domain }}"}]`, and this then takes https://objects.',
    ),
    "further-databases": (
        {"pg.stateful": True, "club.uses": {"pg": {}}, "club.env.DB_CACHE_NAME": "club_cache"},
        "DB_QUEUE_NAME of club names a further database",
    ),
    "header-middleware-no-route": ({"links.routes": AT_THE_DOMAIN}, "has found nothing"),
    "health-command-timeout": ({"mailer.health_command_seconds": 20}, "has found nothing"),
    "kept-proxy-loses-hosts": (
        {
            "front.routes": ["/", *({"host": host, "path": "/"} for host in ("www.shop.example.org", "partners.example.net"))],
            "front.uses": {"shop": {}, "partners": {}},
            "shop.uses": None,
        },
        "1. front: /etc/caddy/Caddyfile turns on its own HTTPS",
    ),
    "redirect-on-other-router": (
        {
            "orders.routes": [{"host": "api.{{ platform_domain }}", "path": "/"}],
            "orders.secrets": {name: f"{{{{ vault_orders__{name} }}}}" for name in ("SIGNING_KEY", "ADMIN_PASSWORD")},
        },
        "routes: api.shop.example.org.\n  3. orders: It goes public with settings for development: STAGE.",
    ),
    "static-served-by-host": ({"office.routes": None}, "- office: Nothing serves /srv/staticfiles"),
    "build-argument-localhost": ({}, "The build argument PUBLIC_API still names this machine"),
    "built-database": ({"store": None, "site.env.DATABASE_URL": "${postgresql.url}"}, ""),
    "code-mount-on-stock-image": (
        {"backend.volumes": None, "front.volumes": None, "jobs.volumes": None},
        "jobs: It needs an image with the code that Compose mounted at /srv/site",
    ),
    "code-only-in-mount": (
        {"agenda.volumes": None},
        "lacks the code: public, which Compose mounted at /srv/agenda. Add `COPY . /srv/agenda` to Dockerfile.",
    ),
    "debug-goes-public": (
        {"site.routes": ["/"]},
        "SITE_SECRET_KEY --app site`.\n  2. site: It goes public with settings for development: SITE_DEBUG.",
    ),
    "dependency-volume": ({"shop.volumes": None, "prices.volumes": None}, "/usr/local/bundle is left out"),
    "dotenv-read-through-mount": ({}, "lacks SHIPPING_REGION. Run `corrente env import .env --app orders`"),
    "flower-takes-root": ({"store.routes": ["/"], "monitor.routes": None}, "monitor: It has no route"),
    # test_compose_apoc.py has the setting.
    "neo4j-plugins-dropped": ({"graph": None, "explorer.uses": {"neo4j": {}}}, ""),
    "own-redis-not-stateful": ({"queue.stateful": True, "queue.volumes": {"data": "/data"}}, ""),
    "scheduler-runs-twice": ({"clock.singleton": True}, "runs on one host"),
    "token-count-taints-port": (
        {"backend.secrets": None, "pages.build.args": {"VITE_BACKEND": "https://backend.{{ platform_domain }}"}},
        "",
    ),
    "database-users-merged": ({"store.stateful": True}, "its clients name several users"),
    "depends-on-without-port": ({"front.order": 1}, "front: It depends on engine, whose port is not known"),
    "env-name-with-digit": ({"site.env.2FA_LABEL": "shop"}, ""),
    "health-own-name": ({"files.port": 7000, "files.health": "/ready"}, ""),
    "middleware-wrong-reason": ({"site.routes": AT_THE_DOMAIN}, "has found nothing"),
    "plain-value-encrypted": ({"site.secrets": None}, "SITE_URL named this machine"),
    "postgis-not-in-image": ({"maps.uses.postgresql.extensions": ["postgis"]}, ""),
    "postgres-with-additions": (
        {"store.stateful": True, "store.ports": [5432], "finder.uses": {"store": {}}},
        "uses.postgresql.extensions",
    ),
    "profiles-in-env": ({"site.port": 8000}, ""),
    "published-port-loses": (
        {"site.port": 8000, "site.routes": ["/"], "site.ports": [8001], "helper.uses": {"site": {}}},
        "",
    ),
    "s3-keys-stay-old": (
        {
            "site.secrets": None,
            "site.env.PHOTOS_S3_SECRET_KEY": "${s3.secret_key}",
            "site.env.PHOTOS_S3_ENDPOINT": "${s3.public_url}",
            "site.uses.s3.public_host": "s3.{{ platform_domain }}",
        },
        "public_host",
    ),
    "volume-owned-by-reader": ({"engine.volumes.shared": "/srv/shared", "front.volumes.shared.from": "engine"}, ""),
}


@pytest.mark.parametrize("case", sorted(path.name for path in CASES.iterdir()))
def test_cases(case):
    (entries, notes), (wanted, note) = translated(CASES / case), EXPECTED[case]
    assert values(entries, wanted) == wanted and note in notes


def test_the_image_tells_the_port_that_the_file_lacks():
    entries, _notes = translated(CASES / "depends-on-without-port", {"team/engine:1": [7000]}.__getitem__)
    assert (entries["front"]["uses"], entries["engine"]["ports"]) == ({"engine": {}}, [7000])


KINDS = {
    "a client of PostgreSQL": (
        SITE + "db: {image: postgres}\ndump: {image: postgres, command: 'sh -c \"while true; do pg_dump ; done\"'}",
        {"db": None, "dump.image": "postgres", "dump.ports": None, "dump.once": None},
    ),
    "a server with options": (SITE + "db: {image: postgres, command: postgres -c fsync=on}", {"db.stateful": True}),
    "a server that is built with more": (SITE + "db: {build: more}", {"db.stateful": True, "site.uses": {"db": {}}}),
    "initialisation scripts": (
        SITE + "db: {image: postgres, volumes: ['./sql:/docker-entrypoint-initdb.d']}",
        {"db.ports": [5432], "db.volumes": None},
    ),
    "a login that no variable has": (
        "site: {image: x, environment: [DB_HOST=db]}\ndb: {image: postgres}",
        {"site.env": {"DB_HOST": "db"}, "site.uses": {"db": {}}},
    ),
    "a server that nobody names": ("site: {image: x}\nmysql: {image: mysql}", {"site.uses": {"mysql": {}}}),
    "a database with the name of its client": (
        "blog: {image: x, expose: [9000], environment: [SEEDS=db]}\ndb: {image: mysql, environment: [MYSQL_USER=blog]}",
        {"db.uses": None, "blog.uses": {"db": {}}},
    ),
    "two that use each other": (
        "a: {image: x, depends_on: [b]}\nb: {image: x, expose: [80], environment: [URL=http://a]}",
        {"a.order": 1, "b.order": None, "b.uses": {"a": {}}},
    ),
    "a change of owners": ("fix: {image: busybox, command: chown 1 /a}", {"fix.once": True}),
    "buckets in variables and in a client's command": (
        """{minio: {image: minio/minio}, make: {image: minio/mc, entrypoint: mc mb -p local/photos},
        site: {image: x, environment: [S3_URL=http://minio:9000, S3_USER=a, S3_PASS=b, PRIVATE_BUCKET=bills]}}""",
        {"make": None, "site.uses.s3": {"buckets": ["bills", "photos"]}},
    ),
    "a published database": ("db: {image: mysql, ports: ['3306:3306']}", {"db.tcp_ports": None, "db.routes": None}),
    "another port of a database": (
        "site: {image: x, environment: [DB_HOST=db, DB_PORT=3307]}\ndb: {image: mariadb}",
        {"db.ports": [3307, 3306]},
    ),
    "a name in a mounted file": (
        "web: {image: nginx, volumes: ['./site.conf:/a.conf']}\napp: {image: x}\ndb: {image: x}",
        {"web.uses": {"app-app": {}}, "app-app.ports": [8000], "app-app.aliases": ["app"], "app-app.port": None},
    ),
    "a name in the code": ("site: {build: code}\ncache: {image: x}", {"cache.ports": [11212], "site.ports": None}),
    "a port in the Dockerfile": ("site: {image: x, links: ['api:back']}\napi: {build: code}", {"api.ports": [7000]}),
    "separate networks": ("site: {image: x, depends_on: [db]}\ndb: {image: mysql, networks: [b]}", {"site.uses": None}),
    "a port for the health check": (
        """id: {image: x, ports: ['9000:9000', '8080:8080'],
        healthcheck: {test: 'exec 3<>/dev/tcp/localhost/9000; echo GET /health/ready >&3'}}""",
        {"id.port": 8080, "id.health_port": 9000, "id.health": "/health/ready", "id.tcp_ports": None},
    ),
    "further public ports": (
        "git: {image: x, ports: ['2222:22', '3000:3000', '22:23', '127.0.0.1:81:81', '71-72:61-62']}",
        {"git.port": 3000, "git.tcp_ports": {2222: 22, 71: 61, 72: 62}, "git.ports": [22, 23, 81, 61, 62]},
    ),
    "data in a volume": ("wiki: {image: x, volumes: ['a:/a']}", {"wiki.stateful": True}),
    "files in a volume": ("a: {image: x, volumes: ['a:/a']}\nmysql: {image: mysql}", {"a.stateful": None}),
    "a command that runs once": (
        """{fix: {image: busybox, volumes: ['a:/a']},
        site: {image: x, volumes: ['a:/a'], depends_on: {fix: {condition: service_completed_successfully}}}}""",
        {"fix.once": True, "site.order": 1, "fix.volumes.a.from": "site"},
    ),
    "a build secret": ("site: {build: {context: code, secrets: [npm]}}", {"site.build.secrets": {"npm": "hush"}}),
}


@pytest.mark.parametrize(("services", "wanted"), KINDS.values(), ids=KINDS)
def test_kinds(tmp_path, services, wanted):
    assert values(translated(written(tmp_path, services))[0], wanted) == wanted


@pytest.mark.parametrize(("image", "name"), [("mariadb", "mariadb"), ("mysql:8", "mariadb"), ("rabbitmq", "rabbitmq")])
def test_the_importer_applies_the_recipes(tmp_path, image, name):
    recipe = yaml.safe_load((REPOSITORY / "examples" / name / "apps.yml").read_text())["platform_apps"][name]
    entry = translated(written(tmp_path, f"db: {{image: '{image}'}}"))[0]["db"]
    keys = recipe.keys() - {"build", "env", "secrets", "volumes", "memory_mib"}
    assert values(entry, keys) == values(recipe, keys) and entry["memory_mib"] >= recipe["memory_mib"]


def test_a_missing_build_secret_is_noted(tmp_path):
    (written(tmp_path, KINDS["a build secret"][0]) / "token").unlink()
    assert "The build secret npm is missing" in translated(tmp_path)[1]


def test_options_decide_about_a_database():
    assert "store" in translated(CASES / "built-database", keep=["store"])[0]
    assert "store" not in translated(CASES / "postgres-with-additions", to_platform=["store"])[0]
    with pytest.raises(Failure, match="no database 'site'"):
        translated(CASES / "built-database", keep=["site"])
