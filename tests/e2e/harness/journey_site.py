# SPDX-License-Identifier: GPL-3.0-or-later
"""Flower and a Celery worker, both unchanged, on one host from `corrente init`.

A write is a task: Flower queues it in Redis, and the worker stores its result in PostgreSQL.
"""

import contextlib
import datetime
import json
import secrets
import time

from plays import write_files

from harness import app_images, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

HOSTS = {"journey1": 210}
SERVICES = ("postgresql", "redis")
DOCKERFILE = """FROM {base}
COPY celeryconfig.py version.txt /app/
{more}
EXPOSE 5555
CMD ["celery", "flower"]
"""
SETTINGS = """import os

broker_url = os.environ["REDIS_URL"]
result_backend = "db+postgresql://" + os.environ["DATABASE_URL"].partition("://")[2]
"""
# Two mistakes that leave /healthcheck working. Each logs an error only for a request, and none for Flower's timers.
BREAK_THE_PAGE = "RUN find /usr -path '*/flower/templates/base.html' -exec sed -i '$a {{ unknown }}' {} +"
BREAK_THE_WRITES = """RUN echo 'task_compression = "unknown"' >> celeryconfig.py"""
# What a user adds to the entry that init has written.
ENTRIES = """      FLOWER_UNAUTHENTICATED_API: "true"
    health: /healthcheck
    # Creates the tables.
    before_deploy: python -c "import celery; celery.current_app.AsyncResult('none').state"
  worker:
    build: .
    hosts: app
    command: celery worker --concurrency=1
    uses: {postgresql: {database: web}, redis: {database: web}}
    env:
      DATABASE_URL: ${postgresql.url}
      REDIS_URL: ${redis.url}
"""
STORED = b"COPY (SELECT task_id FROM celery_taskmeta WHERE status = 'SUCCESS') TO STDOUT;"


class Journey(Installed):
    """``acknowledged`` has the ids of all tasks that the site has accepted."""

    # Requests a second.
    reads, writes = 3, 4

    def __init__(self, project, hosts=HOSTS, site=Site):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.acknowledged = site(project, hosts, project.addresses[0]), set()
        self.base = app_images.build("flower:2")

    def commit(self, *mistakes):
        """Commit a new version, and return its name."""
        version = f"version {secrets.token_hex(4)}"
        dockerfile = DOCKERFILE.format(base=self.base, more="\n".join(mistakes))
        write_files(self.directory, {"Dockerfile": dockerfile, "celeryconfig.py": SETTINGS, "version.txt": version})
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
        apps.write_text(apps.read_text() + ENTRIES)

    def version(self, app="web"):
        return self.corrente("exec", app, "--", "cat", "version.txt").stdout.decode()

    def sql(self, statement):
        return self.corrente("db", "shell", "web", "postgresql", given=statement).stdout.decode()

    def read(self, _number):
        return self.site.visit("/")

    def write(self, number):
        """Every second write is answered only when the worker has done it, so some request is always under way."""
        verb = "apply" if number % 2 else "async-apply"
        body, headers = json.dumps({"args": [number]}), {"Content-Type": "application/json"}
        status, text = self.site.visit(f"/api/task/{verb}/celery.accumulate", method="POST", body=body, headers=headers)
        if status == 200:
            self.acknowledged.add(json.loads(text)["task-id"])
        return status, text

    def lost(self):
        """The acknowledged writes that PostgreSQL lacks, once the worker has had time for its queue."""
        deadline = time.monotonic() + 60
        while (lost := self.acknowledged - {*self.sql(STORED).split()}) and time.monotonic() < deadline:
            time.sleep(2)
        return lost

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

    def delete_and_restore(self):
        """Back up, delete all results, and restore the moment before. No write may be lost."""
        with self.unnoticed("a backup"):
            self.corrente("backups", "--now")
        time.sleep(1)
        moment = datetime.datetime.now(datetime.UTC).strftime("%Y-%m-%dT%H:%M:%SZ")
        time.sleep(1)
        self.sql(b"DELETE FROM celery_taskmeta;")
        assert self.sql(STORED).split() == []
        self.corrente("backups", "postgresql", "--now")
        self.corrente("restore", "postgresql", "--to", moment, "--yes")
        with self.unnoticed("after a restore"):
            self.corrente("status")

    def assert_none_lost(self, what):
        lost = self.lost()
        print(f"{what}: {len(lost)} of {len(self.acknowledged)} acknowledged writes are lost")
        assert self.acknowledged and not lost
