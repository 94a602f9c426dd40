# SPDX-License-Identifier: GPL-3.0-or-later
"""The journey's site with a task that needs a schema: it writes a row, a Redis key and a file for each note."""

import contextlib
import copy
import dataclasses
import json
import secrets
import shutil

import yaml
from plays import write_files

from harness import journey_site, lab_hosts, user_project
from harness.app_site import Site

HOSTS = {"notes1": 211}
TASKS = """import os, pathlib, sys
import celery, psycopg2, redis

COLUMN = "{column}"


def sql(*statement):
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    with connection, connection.cursor() as cursor:
        cursor.execute(*statement)
    connection.close()


@celery.shared_task(name="note")
def note(name):
    sql(f"INSERT INTO notes (name, {{COLUMN}}) VALUES (%s, 1) ON CONFLICT DO NOTHING", [name])
    redis.Redis.from_url(os.environ["REDIS_URL"]).sadd("notes", name)
    pathlib.Path("/files", name).touch()


if __name__ == "__main__":
    celery.current_app.AsyncResult("none").state
    sql("CREATE TABLE IF NOT EXISTS notes (name text PRIMARY KEY)")
    sql("{migration}")
"""
STORED = """
import json, os, psycopg2, redis
cursor = psycopg2.connect(os.environ["DATABASE_URL"]).cursor()
cursor.execute("SELECT name FROM notes")
keys = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True).smembers("notes")
print(json.dumps({"rows": [name for name, in cursor], "keys": list(keys), "files": os.listdir("/files")}))
"""
COUNTER = """import http.server, os, time
import psycopg2, redis


def count(tries=8):
    # On one host, a restart of Redis is an outage of a few seconds that the plan announces.
    try:
        return redis.Redis.from_url(os.environ["REDIS_URL"]).incr("visits")
    except redis.ConnectionError:
        if not tries:
            raise
        time.sleep(1)
        return count(tries - 1)


class Counter(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        connection = psycopg2.connect(os.environ["DATABASE_URL"])
        with connection, connection.cursor() as cursor:
            cursor.execute("SELECT pg_advisory_xact_lock(1); CREATE TABLE IF NOT EXISTS visits ()")
            cursor.execute("INSERT INTO visits DEFAULT VALUES")
        answer = f"{connection.info.dbname} {count()}".encode()
        connection.close()
        self.send_response(200)
        self.send_header("Content-Length", len(answer))
        self.end_headers()
        self.wfile.write(answer)


http.server.ThreadingHTTPServer(("", 8000), Counter).serve_forever()
"""


class Notes(journey_site.Journey):
    """``acknowledged`` has the names of all notes that the worker has reported as done."""

    def __init__(self, project, hosts=HOSTS):
        super().__init__(project)
        self.site = Site(project, hosts, project.addresses[0])

    def commit(self, fails=False):
        """Each version writes to a column that only its own migration adds."""
        column = f"c{secrets.token_hex(4)}"
        migration = "SELECT 1 / 0" if fails else f"ALTER TABLE notes ADD IF NOT EXISTS {column} int"
        write_files(self.directory, {"notes.py": TASKS.format(column=column, migration=migration)})
        return super().commit("COPY notes.py /app/", """RUN echo 'imports = ["notes"]' >> celeryconfig.py""")

    def init(self, **answers):
        super().init(**answers)

        def describe(apps):
            apps["web"].update(before_deploy="python notes.py", volumes={"files": "/files"})
            apps["worker"]["volumes"] = {"files": {"path": "/files", "from": "web"}}
            # The worker comes first in the file, so nothing but the migration's place protects it.
            apps["web"] = apps.pop("web")

        self.edit(describe)

    def counter(self):
        """The entry of an unrelated application, which logs in to both services again for each request."""
        dockerfile = f'FROM {self.base}\nCOPY counter.py /app/\nCMD ["python", "counter.py"]\n'
        write_files(self.directory, {"other/Dockerfile": dockerfile, "other/counter.py": COUNTER})
        entry = {"build": "other", "hosts": "app", "port": 8000, "routes": ["/other/"], "stop_seconds": 1}
        urls = {"DATABASE_URL": "${postgresql.url}", "REDIS_URL": "${redis.url}"}
        return {**entry, "uses": ["postgresql", "redis"], "env": urls}

    def count(self, _number):
        return self.site.visit("/other/")

    def clone(self, person):
        """The same site from another machine, which has only the repository and the vault's password."""
        home = self.machine.home / person
        shutil.rmtree(home, ignore_errors=True)
        shutil.copytree(self.machine.home / ".config/novacorrente", home / ".config/novacorrente")
        other, project = copy.copy(self), copy.copy(self.project)
        other.machine = project.machine = dataclasses.replace(self.machine, home=home)
        other.project, other.directory = project, other.machine.project
        other.site = Site(project, self.site.hosts, self.site.address)
        other.variables = {**self.variables, "HOME": str(home)}
        other.machine.succeed("git", "clone", f"--config=user.name={person}", self.directory, ".")
        return other

    def releases(self, app):
        return json.loads(self.corrente("releases", app, "--json").stdout)

    def ownerless(self):
        return [line for line in self.corrente("status").stdout.decode().splitlines() if "No application has" in line]

    def edit(self, change):
        self.project.edit("group_vars/all/apps.yml", lambda content: change(content["platform_apps"]))

    def write(self, _number, host=user_project.DOMAIN):
        name = secrets.token_hex(8)
        body, headers = json.dumps({"args": [name]}), {"Content-Type": "application/json"}
        status, text = self.site.visit("/api/task/apply/note", host, "POST", body, headers)
        if status != 200:
            return status, text
        if json.loads(text)["state"] != "SUCCESS":
            return 500, text
        self.acknowledged.add(name)
        return status, text

    def lost(self):
        stored = json.loads(self.site.python("worker", STORED))
        return {(store, name) for store, names in stored.items() for name in self.acknowledged - set(names)}

    @contextlib.contextmanager
    def restarting_redis(self, what):
        """Its only member is away for a moment, as the plan announces. Nothing else fails, and no write is lost."""
        with self.visited() as (reads, writes):
            yield
        reads.assert_none_failed(f"{what}, reads")
        print(f"{what}, writes: {len(writes.failures)} of {len(writes.answers) + len(writes.failures)} requests failed")
        assert len(writes.failures) <= 20, writes.failures
        assert all("ConnectionError" in each for each in writes.failures), writes.failures
        self.assert_none_lost(what)

    def refused(self, *words):
        done = self.corrente(*words, status=None)
        shown = (done.stdout + done.stderr).decode()
        assert done.returncode != 0, shown
        return shown

    def containers(self):
        found = lab_hosts.release_containers(self.site.hosts[-1])
        assert found
        return found

    def platform_name(self):
        return yaml.safe_load((self.project.inventory() / "group_vars/all/main.yml").read_text())["platform_name"]
