# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects to its database once, at its start. Without that connection it keeps running, and answers 500."""

import http.server
import os
import traceback

import psycopg2
import pymysql


def connect():
    if "DATABASE_URL" in os.environ:
        return psycopg2.connect(os.environ["DATABASE_URL"], connect_timeout=5)
    return pymysql.connect(host="mariadb", user="shop", password=os.environ["PASSWORD"], read_timeout=5)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        try:
            connection.cursor().execute("SELECT 1")
            self.send_response(200)
        except Exception:
            self.send_response(500)
        self.end_headers()


try:
    connection = connect()
except Exception:
    connection = None
    traceback.print_exc()
http.server.HTTPServer(("", 8000), Handler).serve_forever()
