# SPDX-License-Identifier: GPL-3.0-or-later
"""A project from `corrente init` with PostgreSQL, Redis, a volume, and the applications web, worker and other.

A write is a note: web queues it in Redis, and the worker stores it as a row, a Redis key and a file.
"""

import contextlib
import copy
import dataclasses
import datetime
import json
import os
import secrets
import shlex
import shutil
import textwrap
import time

import yaml
from plays import write_files

from harness import app_images, lab_hosts, notes_program, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

SERVICES = ("postgresql", "redis")
# What a user adds to the entry that init has written.
ENTRIES = """      FLOWER_UNAUTHENTICATED_API: "true"
    health: /healthcheck
    before_deploy: python notes.py
    volumes: {files: /files}
  worker:
    build: .
    hosts: app
    command: celery worker --concurrency=1
    uses: {postgresql: {database: web}, redis: {database: web}}
    volumes:
      files: {path: /files, from: web}
    env:
      DATABASE_URL: ${postgresql.url}
      REDIS_URL: ${redis.url}
"""


def redis(channels, **options):
    """Returns the options of Redis. An earlier release, which E2E_COMMIT names, does not know `channels`."""
    return options if os.environ.get("E2E_COMMIT") else {**options, "channels": channels}


class Notes(Installed):
    """``acknowledged`` has the names of all notes that the site has accepted."""

    # Requests a second.
    reads, writes = 3, 4
    # With this, every second write is acknowledged when it is queued, and not when it is stored.
    queues_writes = False

    def __init__(self, project, hosts, site=Site, install=True):
        super().__init__(project, {"prod": "wheel"}, install)
        self.site, self.acknowledged = site(project, hosts, project.addresses[0]), set()

    @property
    def base(self):
        return app_images.build("flower:2")

    def commit(self, *mistakes, fails=False, more=""):
        """Commit a new version, and return its name. It writes to a column that only its own migration adds.

        ``mistakes`` are lines for the Dockerfile, and ``more`` is Python that runs after the migration.
        """
        version, column = f"version {secrets.token_hex(4)}", f"c{secrets.token_hex(4)}"
        migration = "SELECT 1 / 0" if fails else f"ALTER TABLE notes ADD IF NOT EXISTS {column} int"
        files = {
            "Dockerfile": notes_program.DOCKERFILE.format(base=self.base, more="\n".join(mistakes)),
            "celeryconfig.py": notes_program.SETTINGS,
            "notes.py": notes_program.TASKS.format(column=column, migration=migration) + more,
            "version.txt": version,
        }
        write_files(self.directory, files)
        self.machine.commit(self.directory)
        return version

    def init(self, **answers):
        """The only answer that a user would not give is where the lab has its images."""
        self.commit()
        answers["init_sources"] = user_project.sources(*SERVICES)
        write_files(self.machine.home, {"answers.yml": answers})
        where = (f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}")
        self.corrente("init", *where, f"--services={','.join(SERVICES)}", f"--answers={self.machine.home}/answers.yml")
        apps = self.project.inventory() / "group_vars/all/apps.yml"
        entries = ENTRIES.replace("redis: {database: web}", f"redis: {json.dumps(redis('shared', database='web'))}")
        apps.write_text(apps.read_text() + entries + textwrap.indent(yaml.safe_dump({"other": self.counter()}), "  "))
        self.machine.commit(self.directory)

    def counter(self):
        """The entry of an unrelated application, which logs in to both services again for each request."""
        dockerfile = f'FROM {self.base}\nCOPY counter.py /app/\nCMD ["python", "counter.py"]\n'
        write_files(self.directory, {"other/Dockerfile": dockerfile, "other/counter.py": notes_program.COUNTER})
        entry = {"build": "other", "hosts": "app", "port": 8000, "routes": ["/other/"], "stop_seconds": 1}
        urls = {"DATABASE_URL": "${postgresql.url}", "REDIS_URL": "${redis.url}"}
        return {**entry, "uses": {"postgresql": {}, "redis": redis("none")}, "env": urls}

    def state_channels(self):
        """Makes the edit that a project of an earlier release is told to make."""
        assert "write channels: shared" in " ".join(self.refused("deploy").split())

        def share(apps):
            for name in ("worker", "other"):
                apps[name]["uses"]["redis"]["channels"] = "shared"

        self.edit(share)
        self.machine.commit(self.directory)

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

    def version(self, app="web"):
        return self.corrente("exec", app, "--", "cat", "version.txt").stdout.decode()

    def sql(self, statement):
        return self.corrente("db", "shell", "web", "postgresql", given=statement).stdout.decode()

    def read(self, _number):
        return self.site.visit("/")

    def write(self, number, host=user_project.DOMAIN):
        name, queued = secrets.token_hex(8), self.queues_writes and number % 2
        body, headers = json.dumps({"args": [name]}), {"Content-Type": "application/json"}
        path = f"/api/task/{'async-apply' if queued else 'apply'}/note"
        status, text = self.site.visit(path, host, "POST", body, headers)
        if status != 200:
            return status, text
        if not queued and json.loads(text)["state"] != "SUCCESS":
            return 500, text
        self.acknowledged.add(name)
        return status, text

    def stored(self):
        """The names of the notes as `rows`, `keys` and `files`."""
        return json.loads(self.site.python("worker", notes_program.STORED))

    def lost(self):
        """Each store and note that it lacks, once the worker has had time for its queue."""
        deadline = time.monotonic() + 60 * self.queues_writes
        while True:
            lost = {(store, name) for store, names in self.stored().items() for name in self.acknowledged - set(names)}
            if not lost or time.monotonic() >= deadline:
                return lost
            time.sleep(2)

    def assert_none_lost(self, what):
        lost = self.lost()
        print(f"{what}: {len(lost)} of {len(self.acknowledged)} acknowledged writes are lost")
        assert self.acknowledged and not lost

    @contextlib.contextmanager
    def visited(self):
        """Yields the reads and the writes. The edge does not exempt this client from its limits."""
        with visitors.traffic(self.read, self.reads) as reads, visitors.traffic(self.write, self.writes) as writes:
            yield reads, writes

    @contextlib.contextmanager
    def unnoticed(self, what):
        """No request may fail meanwhile, and no write be lost."""
        with self.visited() as (reads, writes):
            yield
        reads.assert_none_failed(f"{what}, reads")
        writes.assert_none_failed(f"{what}, writes")
        self.assert_none_lost(what)

    def moment(self):
        """A time for a restore: after all earlier writes, and before all later ones."""
        time.sleep(1)
        found = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        time.sleep(1)
        return found

    def said(self, *words, **options):
        """All that a command prints. It has to succeed."""
        done = self.corrente(*words, **options)
        return (done.stdout + done.stderr).decode()

    def run(self, line, given=b""):
        """The exit status and the output of a line of the manual. Other programs than `corrente` run on the host."""
        program, *words = shlex.split(line, comments=True)
        if program != "corrente":
            return self.machine.run("docker", "exec", f"{support.LAB}-{self.site.hosts[-1]}", "bash", "-c", line)
        done = self.corrente(*words, given=given, status=None)
        return done.returncode, (done.stdout + done.stderr).decode()

    def type(self, line, given=b""):
        """The output of a line of the manual, which has to succeed."""
        code, shown = self.run(line, given)
        assert code == 0, f"{line}: {shown[-4000:]}"
        return shown

    def use_image(self, folder, image, more=""):
        """Makes ``folder`` a build context for an image of app_images."""
        write_files(self.directory, {f"{folder}/Dockerfile": f"FROM {app_images.build(image)}\n{more}\n"})

    def refused(self, *words, **options):
        done = self.corrente(*words, status=None, **options)
        shown = (done.stdout + done.stderr).decode()
        assert done.returncode != 0, shown
        return shown

    def containers(self):
        found = lab_hosts.release_containers(self.site.hosts[-1])
        assert found
        return found

    def platform_name(self):
        return yaml.safe_load((self.project.inventory() / "group_vars/all/main.yml").read_text())["platform_name"]
