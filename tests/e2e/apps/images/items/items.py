# SPDX-License-Identifier: GPL-3.0-or-later
"""An application that writes each item to MongoDB and then to Neo4j. POST adds one, and GET counts them in both."""

import http.server
import os
import secrets

import neo4j
import pymongo

database = pymongo.MongoClient(os.environ["MONGODB_URL"]).get_default_database()
login = os.environ["NEO4J_USERNAME"], os.environ["NEO4J_PASSWORD"]
graph = neo4j.GraphDatabase.driver(os.environ["NEO4J_URL"], auth=login)


def add():
    name = secrets.token_hex(8)
    database.items.insert_one({"_id": name})
    graph.execute_query("CREATE (:Item {name: $name})", name=name)
    return name


def counts():
    nodes = graph.execute_query("MATCH (n:Item) RETURN count(n)").records[0][0]
    return f"{database.items.estimated_document_count()} {nodes}"


def fill(megabytes, nodes):
    """Adds documents of 10 kB, half of which can be compressed, and nodes."""
    for _megabyte in range(megabytes):
        database.bulk.insert_many([{"text": secrets.token_hex(5000)} for _number in range(100)])
    for first in range(0, nodes, 10000):
        graph.execute_query("UNWIND range($first, $first + 9999) AS n CREATE (:Bulk {number: n})", first=first)


class Handler(http.server.BaseHTTPRequestHandler):
    def do_GET(self):
        body = (add() if self.command == "POST" else counts()).encode()
        self.send_response(200)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET


if __name__ == "__main__":
    # Requests wait in this queue while a backup pauses the application.
    http.server.ThreadingHTTPServer.request_queue_size = 128
    http.server.ThreadingHTTPServer(("0.0.0.0", 8000), Handler).serve_forever()
