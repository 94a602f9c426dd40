# SPDX-License-Identifier: GPL-3.0-or-later
"""Uploads outside all volumes outlast a release, and are served again after the steps that the run prints."""

import re

import pytest
import yaml
from plays import write_files

from harness.user_project import DOMAIN

pytestmark = pytest.mark.long

# Besides its uploads it writes what ordinary images do. With LAST it finishes an upload while it is being stopped.
PROGRAM = """import http.server, os, pathlib, signal, sys


def write(path, content):
    pathlib.Path(path).parent.mkdir(parents=True, exist_ok=True)
    pathlib.Path(path).write_bytes(content)


class Album(http.server.SimpleHTTPRequestHandler):
    def do_POST(self):
        write(f"/album{self.path}", self.rfile.read(int(self.headers["Content-Length"])))
        self.send_response(204)
        self.end_headers()


def stop(*_signal):
    if name := os.environ.get("LAST"):
        write(f"/album/pictures/{name}", b"last")
    sys.exit()


for path in ("settings.ini", "staticfiles/logo.png", "album.pid", "album.log", ".cache/fonts"):
    write(f"/album/{path}", b"x")
signal.signal(signal.SIGTERM, stop)
http.server.ThreadingHTTPServer(("", 8000), Album).serve_forever()
"""
DOCKERFILE = """FROM {base}
COPY --chown=1000 album.py /album/
WORKDIR /album
USER 1000
CMD ["python", "-c", "import album"]
"""
# The first starts beside its old release, and the second in its place.
APPS = {"album": {}, "diary": {"strategy": "stop_first"}}
FOUND = "outside its volumes"


def prepare(notes):
    write_files(notes.directory, {"album/Dockerfile": DOCKERFILE.format(base=notes.base), "album/album.py": PROGRAM})
    for name, more in APPS.items():
        entry = {"build": "album", "hosts": "app", "port": 8000, "read_only": False, "env": {"LAST": "last.txt"}}
        change(notes, name, routes=[{"host": f"{name}.{DOMAIN}"}], **entry, **more)


def change(notes, app, **keys):
    notes.edit(lambda apps: apps.setdefault(app, {}).update(keys))


def upload(notes, app, name):
    assert (
        notes.site.visit(f"/pictures/{name}", f"{app}.{DOMAIN}", "POST", name, {"Content-Type": "text/plain"})[0] == 204
    )


def served(notes, app, *names):
    answers = {name: notes.site.visit(f"/pictures/{name}", f"{app}.{DOMAIN}") for name in names}
    return {name: text for name, (status, text) in answers.items() if status == 200}


def test_uploads_are_kept_and_the_advised_volume_gets_them(notes):
    assert FOUND not in notes.deployment
    for app in APPS:
        upload(notes, app, "2027/first.txt")
        change(notes, app, env={})
    shown = notes.type("corrente deploy")
    print(shown)
    for app in APPS:
        report = re.search(rf"{app} on \S+ wrote files {FOUND}.*\n(  .*\n)+", shown)[0]
        assert "2 files in /album/pictures" in report and not served(notes, app, "2027/first.txt")
        directory = re.search(r"until \d{4}-\d\d-\d\d: (\S+)", report)[1]
        assert notes.site.on_host(f"stat --format='%U %a' {directory}").strip() == "root 700"
        change(notes, app, **yaml.safe_load(re.search(r"volumes: \{.*", report)[0]))
        upload(notes, app, "2027/second.txt")

    assert FOUND not in notes.type(re.search(r"run `(.*?)`", report)[1])
    for app in APPS:
        upload(notes, app, "2027/third.txt")
        wanted = {name: name for name in ("2027/first.txt", "2027/second.txt", "2027/third.txt")}
        assert served(notes, app, *wanted, "last.txt") == {**wanted, "last.txt": "last"}
