# SPDX-License-Identifier: GPL-3.0-or-later
"""The files of the site in notes_site.py: Flower and a Celery worker, both unchanged, a task, and a counter."""

DOCKERFILE = """FROM {base}
COPY celeryconfig.py notes.py version.txt /app/
{more}
EXPOSE 5555
CMD ["celery", "flower"]
"""
SETTINGS = """import os

imports = ["notes"]
broker_url = os.environ["REDIS_URL"]
result_backend = "db+postgresql://" + os.environ["DATABASE_URL"].partition("://")[2]
"""
# A mistake that leaves /healthcheck working. It logs an error only for a request, and none for Flower's timers.
BREAK_THE_WRITES = """RUN echo 'task_compression = "unknown"' >> celeryconfig.py"""
# Another one, with which all paths but /healthcheck get 404.
LOSE_THE_PAGES = """RUN echo 'from flower.urls import handlers' >> flowerconfig.py \\
    && echo 'handlers[:] = [each for each in handlers if "Healthcheck" in repr(each)]' >> flowerconfig.py"""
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
        # Requests that wait for Redis must not take all connections.
        database = connection.info.dbname
        connection.close()
        answer = f"{database} {count()}".encode()
        self.send_response(200)
        self.send_header("Content-Length", len(answer))
        self.end_headers()
        self.wfile.write(answer)


http.server.ThreadingHTTPServer(("", 8000), Counter).serve_forever()
"""
