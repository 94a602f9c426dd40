# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that knows nothing of the platform: one URL a store, the stock drivers with their defaults, and no retry of its own.

POST /notes/STORE/NAME stores a name, GET /notes/STORE lists the names, and DELETE /notes/STORE removes them all.
Each of these answers takes DELAY_SECONDS longer.
"""

import http.server
import io
import json
import os
import time
import traceback

import minio
import neo4j
import pymongo
import redis
from minio.deleteobjects import DeleteObject

BUCKET = "notes"
documents = pymongo.MongoClient(os.environ["MONGODB_URL"])[os.environ["MONGODB_DATABASE"]]["notes"]
keys = redis.Redis.from_url(os.environ["REDIS_URL"], decode_responses=True)
graph = neo4j.GraphDatabase.driver(os.environ["NEO4J_URL"], auth=(os.environ["NEO4J_USER"], os.environ["NEO4J_PASSWORD"]))
objects = minio.Minio(os.environ["MINIO_ENDPOINT"], os.environ["MINIO_ACCESS_KEY"], os.environ["MINIO_SECRET_KEY"], secure=False)

ADD = {
    "mongodb": lambda name: documents.insert_one({"_id": name}),
    "redis": lambda name: keys.sadd("notes", name),
    # With one book for all notes, each write would lock it and read all earlier notes.
    "neo4j": lambda name: graph.execute_query("CREATE (:Book)-[:HAS]->(:Note {name: $name})", name=name),
    "s3": lambda name: objects.put_object(BUCKET, name, io.BytesIO(name.encode()), len(name.encode())),
}
LIST = {
    "mongodb": lambda: [document["_id"] for document in documents.find()],
    "redis": lambda: list(keys.smembers("notes")),
    "neo4j": lambda: [record["name"] for record in graph.execute_query("MATCH (:Book)-[:HAS]->(n:Note) RETURN n.name AS name").records],
    "s3": lambda: [found.object_name for found in objects.list_objects(BUCKET)],
}
CLEAR = {
    "mongodb": lambda: documents.delete_many({}),
    "redis": lambda: keys.delete("notes"),
    "neo4j": lambda: graph.execute_query("MATCH (n:Book|Note) DETACH DELETE n"),
    "s3": lambda: list(objects.remove_objects(BUCKET, map(DeleteObject, LIST["s3"]()))),
}


def act(method, path):
    if path != "/health":
        time.sleep(float(os.environ.get("DELAY_SECONDS", "0")))
    match method, path.strip("/").split("/"):
        case "GET", ["health"] | ["notes"]:
            return 200, list(LIST)
        case "GET", ["notes", store] if store in LIST:
            return 200, LIST[store]()
        case "POST", ["notes", store, name] if store in ADD:
            ADD[store](name)
            return 201, name
        case "DELETE", ["notes", store] if store in CLEAR:
            CLEAR[store]()
            return 200, []
    return 404, "no such path"


class Handler(http.server.BaseHTTPRequestHandler):
    def answer(self):
        try:
            status, value = act(self.command, self.path)
        except Exception as error:
            traceback.print_exc()
            status, value = 500, f"{type(error).__name__}: {error}"
        body = json.dumps(value).encode()
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_GET = do_POST = do_DELETE = answer


# The default queue of 5 connections drops health checks in every burst.
http.server.ThreadingHTTPServer.request_queue_size = 128
http.server.ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
