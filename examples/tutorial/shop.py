# SPDX-License-Identifier: GPL-3.0-or-later
"""The site of docs/tutorial.md. It shows the rows of page.sql, and `shop.py migrate` runs migration.sql."""

import contextlib
import http.server
import os
import pathlib
import signal
import sys

import psycopg2


def rows_of(file: str) -> list[tuple[object, ...]]:
    connection = psycopg2.connect(os.environ["DATABASE_URL"])
    with contextlib.closing(connection), connection:
        cursor = connection.cursor()
        cursor.execute(pathlib.Path(file).read_text())
        return cursor.fetchall() if cursor.description else []


class Page(http.server.BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        try:
            rows = rows_of("page.sql")
        except psycopg2.Error as error:
            print(error, file=sys.stderr)
            self.send_error(500)
            return
        body = "".join(" ".join(map(str, row)) + "\n" for row in rows).encode()
        self.send_response(200)
        self.send_header("Content-Type", "text/plain; charset=utf-8")
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)


if sys.argv[1:] == ["migrate"]:
    rows_of("migration.sql")
else:
    signal.signal(signal.SIGTERM, lambda _number, _frame: sys.exit())
    http.server.ThreadingHTTPServer(("", 8000), Page).serve_forever()
