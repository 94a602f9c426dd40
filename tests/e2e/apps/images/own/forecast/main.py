# SPDX-License-Identifier: GPL-3.0-or-later
"""An API that stores forecasts in PostgreSQL, and counts them in Redis."""

import contextlib
import os
import pathlib

import fastapi
import prometheus_client
import psycopg2
import redis

app = fastapi.FastAPI()
keys = redis.Redis.from_url(os.environ["REDIS_URL"])
made = prometheus_client.Counter("forecasts", "Forecasts that were made")


def sql(statement, *values):
    with contextlib.closing(psycopg2.connect(os.environ["DATABASE_URL"])) as server, server, server.cursor() as cursor:
        cursor.execute(statement, values)
        return [row[0] for row in cursor] if cursor.description else []


@app.get("/api/")
@app.get("/api/health")
def version():
    return pathlib.Path("version.txt").read_text()


@app.get("/metrics")
def metrics():
    return fastapi.Response(prometheus_client.generate_latest(), media_type="text/plain; version=0.0.4")


@app.get("/api/forecasts")
def names():
    return {"postgresql": sql("SELECT name FROM forecasts"), "redis": list(keys.smembers("forecasts"))}


@app.put("/api/forecasts/{name}")
def save(name: str):
    sql("INSERT INTO forecasts VALUES (%s) ON CONFLICT DO NOTHING", name)
    keys.sadd("forecasts", name)
    made.inc()
