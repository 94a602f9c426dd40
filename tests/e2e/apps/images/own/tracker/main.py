# SPDX-License-Identifier: GPL-3.0-or-later
"""An API that writes each insight to MongoDB and to Neo4j."""

import pathlib

import fastapi
import prometheus_client
from stores import database, graph

app = fastapi.FastAPI()
saved = prometheus_client.Counter("insights_saved", "Insights that were saved")


@app.get("/")
@app.get("/health")
def version():
    return pathlib.Path("version.txt").read_text()


@app.get("/metrics")
def metrics():
    return fastapi.Response(prometheus_client.generate_latest(), media_type="text/plain; version=0.0.4")


@app.get("/insights")
def names():
    nodes = graph.execute_query("MATCH (n:Note) RETURN n.name").records
    return {"mongodb": database.notes.distinct("_id"), "neo4j": [node[0] for node in nodes]}


@app.get("/insights/{name}")
def read(name: str):
    return database.notes.find_one(name)


@app.put("/insights/{name}")
def save(name: str, fields: dict):
    database.notes.replace_one({"_id": name}, fields, upsert=True)
    graph.execute_query("MERGE (:Note {name: $name})", name=name)
    saved.inc()


@app.delete("/insights/{name}")
def delete(name: str):
    database.notes.delete_one({"_id": name})
    graph.execute_query("MATCH (n:Note {name: $name}) DELETE n", name=name)


@app.get("/ticks")
def ticks():
    return [tick["beat"] for tick in database.ticks.find(sort=[("sent", 1)])]
