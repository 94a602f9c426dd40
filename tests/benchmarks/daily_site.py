# SPDX-License-Identifier: GPL-3.0-or-later
"""The project that bench_daily.py measures: a backend with a migration, a frontend and a job, from one repository.

Both images have the whole repository as their context, and both servers take three seconds to start.
"""

import contextlib
import json
import os
import secrets
import subprocess
import time
from unittest import mock

from plays import write_files

from harness import app_images, support, user_project, visitors
from harness.app_site import Site
from harness.installed import Installed

SERVER = """import http.server, os, pathlib, time


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        if url := os.environ.get("DATABASE_URL"):
            import psycopg2

            psycopg2.connect(url).close()
        answer = pathlib.Path("version.txt").read_bytes()
        self.send_response(200)
        self.send_header("Content-Length", len(answer))
        self.end_headers()
        self.wfile.write(answer)


time.sleep(3)
http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
"""
MIGRATION = """import os, psycopg2

with psycopg2.connect(os.environ["DATABASE_URL"]) as connection:
    connection.cursor().execute("CREATE TABLE IF NOT EXISTS items (); ALTER TABLE items ADD IF NOT EXISTS {} int")
"""
DOCKERFILE = 'FROM {base}\nCOPY {folder} /app\nEXPOSE 8000\nCMD ["python", "server.py"]\n'
DOCKERFILES = {"backend": "Dockerfile", "frontend": "frontend/Dockerfile"}
DATABASE = {"DATABASE_URL": "${postgresql.url}"}
# Requests a second, to each of the two applications.
RATE = 2


def server(folder, **more):
    build = {"context": ".", "dockerfile": DOCKERFILES[folder]}
    return {"build": build, "hosts": "app", "port": 8000, "health": "/health", "stop_seconds": 1, **more}


def job(folder):
    return {"build": server(folder)["build"], "hosts": "app", "schedule": "@yearly", "command": "python -c pass"}


class Shop(Installed):
    def __init__(self, project, host):
        super().__init__(project, {"prod": "wheel"})
        self.site, self.container = Site(project, [host], project.addresses[0]), f"{support.LAB}-{host}"

    def set_up(self):
        """Deploys it, or brings a host that was kept to this version of the platform."""
        if not self.project.inventory().exists():
            self.write_project()
        self.timed("deploy")

    def write_project(self):
        base = app_images.build("flower:2")
        for folder, dockerfile in DOCKERFILES.items():
            write_files(self.directory, {dockerfile: DOCKERFILE.format(base=base, folder=folder)})
            write_files(self.directory / folder, {"server.py": SERVER, "version.txt": "1"})
        self.change_backend()
        write_files(self.machine.home, {"answers.yml": {"init_sources": user_project.sources("postgresql")}})
        where = (f"--hosts=operator@{self.site.address}", f"--domain={user_project.DOMAIN}")
        answers = f"--answers={self.machine.home}/answers.yml"
        self.corrente("init", *where, "--app=backend", "--services=postgresql", answers)
        backend = server("backend", routes=["/api"], uses=["postgresql"], env=DATABASE)
        entries = {"backend": {**backend, "before_deploy": "python migrate.py"}, "report": job("backend")}
        self.edit(lambda apps: apps.update(entries, frontend=server("frontend", routes=["/"])))

    def commit(self, files):
        write_files(self.directory, files)
        self.machine.commit(self.directory)

    def edit(self, change):
        self.project.edit("group_vars/all/apps.yml", lambda content: change(content["platform_apps"]))
        self.commit({})

    def change_backend(self):
        """Commits a version with a migration, and returns its name."""
        version = f"v{secrets.token_hex(4)}"
        self.commit({"backend/version.txt": version, "backend/migrate.py": MIGRATION.format(version)})
        return version

    def version(self):
        return self.site.visit("/api")[1]

    def timed(self, *words):
        """Returns the seconds of a command. Its log in tests/output has the time of each line."""
        began, lines = time.monotonic(), [f"$ corrente {' '.join(words)}\n"]
        with self.started(*words, stdin=subprocess.DEVNULL, stderr=subprocess.STDOUT, text=True) as process:
            lines += [f"{time.monotonic() - began:6.1f} {line}" for line in process.stdout]
            process.wait()
        seconds = time.monotonic() - began
        with (support.OUTPUT / f"{self.project.log}.log").open("a") as log:
            log.writelines([*lines, f"{seconds:6.1f} in all\n"])
        assert process.returncode == 0, "".join(lines)
        return seconds

    def wait_for_site(self):
        """Its proxies need some checks after the host was frozen."""
        support.wait_for("the site", lambda: self.site.visit("/api")[0] == self.site.visit("/")[0] == 200, 120, 1)
        unready = "docker ps --quiet --filter health=starting --filter health=unhealthy"
        support.wait_for("healthy containers", lambda: not self.site.on_host(unready), 120)

    @contextlib.contextmanager
    def visited(self):
        """No request may fail meanwhile."""
        with visitors.traffic(lambda number: self.site.visit(("/api", "/")[number % 2]), 2 * RATE) as traffic:
            yield
        assert not traffic.failures, json.dumps(traffic.failures, indent=1)


@contextlib.contextmanager
def shop_of(host, number, commit=""):
    with user_project.project(host, 1, way="", names={host: number}, resumable=True) as project:
        with mock.patch.dict(os.environ, E2E_COMMIT=commit):
            shop = Shop(project, host)
        yield shop
