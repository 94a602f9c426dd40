# SPDX-License-Identifier: GPL-3.0-or-later
"""A project from `init`, with Miniflux on a million rows of PostgreSQL and applications on the other stores."""

import base64
import contextlib
import copy
import json
import time

from plays import write_files

from ansible_collections.novacorrente.platform.plugins.plugin_utils._project.layout import RISKS
from harness import support, visitors
from harness.lab_hosts import docker

HOSTS = {"copies1": 140, "copies2": 141, "copies3": 142}
PREVIEWS = "preview.lab.test"
LOGIN = ("team", "a password for previews")
MAIL_PASSWORD = "the password of the real mail server"
SERVICES = ["postgresql", "mongodb", "minio", "redis", "neo4j"]
ROWS = """
INSERT INTO feeds (id, user_id, category_id, title, feed_url, site_url) VALUES (1, 1, 1, 'News', 'http://a.test/rss', 'http://a.test');
INSERT INTO entries (user_id, feed_id, hash, published_at, changed_at, title, url, author, content, share_code)
SELECT 1, 1, n, now(), now(), 'Entry ' || n % 999999, 'http://a.test/', 'Private Name', 'text', CASE n WHEN 7 THEN 'seven' ELSE '' END
FROM generate_series(1, 1000000) n;
ANALYZE
"""
UNUSED = {
    **dict.fromkeys(["NEO4J_USER", "NEO4J_PASSWORD", "MINIO_ACCESS_KEY", "MINIO_SECRET_KEY", "MONGODB_DATABASE"], "unused"),
    **{"NEO4J_URL": "bolt://localhost", "MONGODB_URL": "mongodb://localhost", "REDIS_URL": "redis://localhost", "MINIO_ENDPOINT": "localhost"},
}


def sql(statement):
    return ["sh", "-c", 'psql "$DATABASE_URL" --quiet --set=ON_ERROR_STOP=1 --command="$0"', statement]


def python(code):
    """With the clients of notes.py."""
    return ["python", "-c", f"exec(open('/app/notes.py').read().partition('class Handler')[0])\nimport time\n{code}"]


APPS = {
    "feeds": {
        "image": "{{ platform_images.feeds }}",
        "hosts": "app",
        "port": 8080,
        "health": "/healthcheck",
        "routes": ["/"],
        "probe": ["/", {"path": "/share/seven", "contains": "Entry 7"}],
        "uses": ["postgresql"],
        "env": {
            "DATABASE_URL": "${postgresql.url}",
            "LISTEN_ADDR": "0.0.0.0:8080",
            "CREATE_ADMIN": "1",
            "ADMIN_USERNAME": "reader",
            "DISABLE_SCHEDULER_SERVICE": "1",
        },
        "secrets": {"ADMIN_PASSWORD": "the reader's password"},
        "before_deploy": "miniflux -migrate",
        "copies": {"mask": sql("UPDATE entries SET author = 'Masked ' || gen_random_uuid() WHERE share_code <> ''"), "drill": True},
    },
    "notes": {
        "image": "{{ platform_images.notes }}",
        "hosts": "app",
        "port": 8000,
        "routes": ["/notes"],
        "probe": [{"path": "/notes/mongodb", "contains": "first"}, {"path": "/notes/s3", "json": "contains(@, 'first')"}],
        "uses": ["mongodb", "s3", "redis"],
        "volumes": {"files": "/files"},
        "env": {
            **UNUSED,
            "MONGODB_URL": "${mongodb.url}",
            "MONGODB_DATABASE": "${mongodb.database}",
            "REDIS_URL": "${redis.url}",
            "MINIO_ENDPOINT": "${s3.endpoint}",
            "MINIO_ACCESS_KEY": "${s3.access_key}",
            "MINIO_SECRET_KEY": "${s3.secret_key}",
        },
        "secrets": {"MAIL_PASSWORD": MAIL_PASSWORD},
    },
    "graph": {
        "image": "{{ platform_images.notes }}",
        "hosts": "app",
        "port": 8000,
        "routes": ["/notes/neo4j"],
        "probe": [{"path": "/notes/neo4j", "contains": "first"}],
        "uses": ["neo4j"],
        "env": {**UNUSED, "NEO4J_URL": "${neo4j.url}", "NEO4J_USER": "${neo4j.username}", "NEO4J_PASSWORD": "${neo4j.password}"},
    },
}


SINGLE = {
    "platform_accept_risks": [code for code, _least in RISKS.values()],
    "rollout_accept_outages": list(RISKS),
    "platform_observability": False,
}


def on_one_host(inventory):
    """Only MinIO needs three. A copy is hardest to isolate on production's own host."""
    groups = inventory["all"]["children"]
    del groups["prometheus"]
    for name in groups.keys() - {"minio"}:
        groups[name] = {"hosts": {"node3": {}}}


class Site:
    def __init__(self, project):
        self.project, self.address, self.file = project, project.addresses[-1], project.machine.home / "result.json"

    def on_host(self, *words, **options):
        return docker("exec", f"{support.LAB}-copies3", *words, **options).strip()

    def in_production(self, app, words):
        labels = (f"--filter=label=novacorrente.app={app}", "--filter=label=com.docker.compose.service=app")
        container = self.on_host("docker", "ps", "--quiet", *labels)
        return self.on_host("docker", "exec", container, "/.platform/busybox", "sh", "/.platform/launch.sh", *words)

    def describe(self, **changes):
        apps = copy.deepcopy(APPS)
        for name, keys in changes.items():
            apps[name].update({**keys, "env": {**apps[name]["env"], **keys.get("env", {})}})
        write_files(self.project.inventory(), {"group_vars/all/apps.yml": {"platform_apps": apps}})

    def create(self):
        project, done = self.project, self.project.machine.home / "filled"
        if not project.inventory().exists():
            project.init(project.addresses, "miniflux-psql:1", more=["notes"], services=SERVICES, app="feeds", port=8080)
            project.edit("hosts.yml", on_one_host)
            project.edit("group_vars/all/main.yml", lambda values: values.update(SINGLE))
        previews = {"platform_preview_domain": PREVIEWS, "platform_preview_logins": dict([LOGIN]), "platform_preview_limit": 2}
        # The edge keeps its limits for this machine.
        lab = dict.fromkeys(["mongodb_open_files", "neo4j_open_files"], project.settings["mongodb_open_files"])
        write_files(project.inventory(), {"group_vars/all/previews.yml": previews, "group_vars/all/lab.yml": lab})
        if not done.exists():
            self.describe(**{name: {"probe": []} for name in APPS})
            project.play()
            self.in_production("feeds", sql(ROWS))
            self.in_production("notes", ["sh", "-c", "echo kept > /files/one && ln -s one /files/link"])
            for store in ("mongodb", "s3", "redis", "neo4j"):
                for name in ("first", "second"):
                    assert self.ask(f"/notes/{store}/{name}", "POST")[0] == 201
            done.touch()
        self.describe()
        project.play()

    def ask(self, path, method="GET", preview="", login=LOGIN):
        headers = {"Host": f"{preview}.{PREVIEWS}", "Authorization": "Basic " + base64.b64encode(":".join(login).encode()).decode()}
        return self.project.ask(self.address, path, method, headers=headers if preview else None)

    def play(self, playbook, **options):
        began = time.monotonic()
        words = ("ansible-playbook", f"novacorrente.platform.{playbook}", "-i", "inventories/prod", "-e", json.dumps(options))
        code, shown = self.project.machine.run(*words, timeout=900)
        with (support.OUTPUT / "copies.log").open("a") as log:
            print(f"$ {playbook} {options}: {time.monotonic() - began:.1f} s\n{shown}", file=log)
        return code, shown

    def test_release(self, app, **keys):
        self.describe(**{app: keys})
        self.file.unlink(missing_ok=True)
        code, shown = self.play("test_release", test_release_app=app, test_release_file=str(self.file))
        assert self.file.exists(), shown
        result = json.loads(self.file.read_text())
        print(result["report"])
        assert bool(code) == bool(result["findings"]) and f"Release test of {app}" in shown
        assert not self.left()
        return result

    def left(self):
        script = "docker ps -aqf name=copy-; docker network ls -qf name=copy-; find /srv/platform/backup/{copies,previews} -mindepth 1 -maxdepth 1"
        return self.on_host("bash", "-c", f"{script} 2>/dev/null || true").split()

    def state(self):
        schema = "SELECT count(*) FROM pg_attribute WHERE attrelid = 'entries'::regclass AND NOT attisdropped"
        return {
            "containers": self.on_host("sh", "-c", "docker inspect -f '{{.Id}} {{.State.StartedAt}}' $(docker ps -qf label=novacorrente.tier) | sort"),
            "rows": self.in_production("feeds", sql(f"{schema}; SELECT count(*), max(xmin::text) FROM entries")),
            "documents": self.in_production("notes", python("print(list(documents.find()), documents.index_information(), sorted(os.listdir('/files')))")),
            "others": [sorted(json.loads(self.ask(f"/notes/{store}")[1])) for store in ("s3", "redis")],
        }

    @contextlib.contextmanager
    def undisturbed(self):
        before, paths = self.state(), ("/share/seven", "/notes/mongodb", "/notes/s3")
        with visitors.traffic(lambda number: self.ask(paths[number % 3]), rate=3) as traffic:
            yield
        traffic.assert_none_failed("production")
        assert self.state() == before
