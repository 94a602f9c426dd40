# SPDX-License-Identifier: GPL-3.0-or-later
"""Stores each upload as a file, and its hash in PostgreSQL and in two SQLite files, which it also writes all the time."""

import contextlib
import hashlib
import http.server
import json
import os
import pathlib
import sqlite3
import threading
import time

import psycopg2

UPLOADS = pathlib.Path("/uploads")
MODES = ("wal", "delete")
TABLE = "CREATE TABLE IF NOT EXISTS uploads(name text, hash text)"


@contextlib.contextmanager
def cursor(store):
    path, url = f"/var/lib/album/{store}", os.environ["DATABASE_URL"]
    connection = sqlite3.connect(path, timeout=30) if store in MODES else psycopg2.connect(url)
    with contextlib.closing(connection), connection:
        found = connection.cursor()
        found.execute(TABLE)
        yield found


def keep_writing(mode):
    with cursor(mode) as database:
        database.executescript(f"PRAGMA journal_mode={mode}; CREATE TABLE IF NOT EXISTS noise(id PRIMARY KEY, a UNIQUE)")
        while True:
            database.executescript("REPLACE INTO noise VALUES (random() % 2000, randomblob(500))")
            time.sleep(0.02)


def state():
    files = [path for path in UPLOADS.iterdir() if not path.is_symlink()]
    found = {"files": {path.name: hashlib.sha256(path.read_bytes()).hexdigest() for path in files}}
    for store in ("postgresql", *MODES):
        with cursor(store) as database:
            assert store not in MODES or database.execute("PRAGMA integrity_check").fetchall() == [("ok",)]
            database.execute("SELECT name, hash FROM uploads")
            found[store] = dict(database.fetchall())
    return found


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self, value):
        body = json.dumps(value).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    def do_GET(self):
        self.answer(state() if self.path == "/state" else "ready")

    def do_POST(self):
        name, content = f"férias {time.time_ns()}.jpg", os.urandom(200_000)
        (UPLOADS / name).write_bytes(content)
        (UPLOADS / f"{name}.link").symlink_to(UPLOADS / name)
        for store in ("postgresql", *MODES):
            with cursor(store) as database:
                database.execute(f"INSERT INTO uploads VALUES ('{name}', '{hashlib.sha256(content).hexdigest()}')")
        self.answer(name)


for each in MODES:
    threading.Thread(target=keep_writing, args=(each,), daemon=True).start()
http.server.ThreadingHTTPServer(("", 8000), Handler).serve_forever()
