# SPDX-License-Identifier: GPL-3.0-or-later
"""A FastAPI site that runs its files of Cypher in Neo4j."""

import os
import pathlib
import typing as t
from importlib import metadata

import fastapi
import neo4j

app = fastapi.FastAPI()
LOGIN = os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"]
graph = neo4j.GraphDatabase.driver(os.environ["NEO4J_URI"], auth=LOGIN)


@app.get("/")
def release():
    return f"release 1 with {metadata.version('six')}"


@app.get("/{name}")
def query(name: t.Literal["meet", "friends"]):
    records = graph.execute_query(pathlib.Path(f"../queries/{name}.cypher").read_text()).records
    return [record["text"] for record in records]
